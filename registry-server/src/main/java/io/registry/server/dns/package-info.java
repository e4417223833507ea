/**
 * An authoritative DNS server for one domain, whose names are the services. It reads through {@code Discovery}, and never
 * forwards or resolves. dnsjava only parses and writes messages.
 *
 * <p>{@code UdpPort} and {@code TcpPort} pass bytes to {@code Responder}. {@code Zone} resolves a name through
 * {@code ServiceIndex}, and {@code ServiceAnswers} holds the records of one revision. Queries never enter the loop. UDP
 * has one thread and TCP another; while DNS is off, there is no thread and no index.
 */
@NullMarked
package io.registry.server.dns;

import org.jspecify.annotations.NullMarked;
