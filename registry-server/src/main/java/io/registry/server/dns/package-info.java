/**
 * An authoritative DNS server for one domain, whose names are the services. It reads through {@code Discovery}, and never
 * forwards or resolves. dnsjava only parses and writes messages.
 *
 * <p>{@code UdpPort} and {@code TcpPort} pass bytes to {@code Responder}. {@code Zone} resolves a name through
 * {@code ServiceIndex}, and {@code ServiceAnswers} holds the records of one revision. Queries never enter the loop. UDP
 * has one thread and TCP another; while DNS is off, there is no thread and no index.
 *
 * <p>In a service's name, each character that a host name may not contain becomes a hyphen, because Java's {@code URI}
 * finds no host in a name with underscores. Two services that thereby get the same name are not merged, which would
 * send calls to the wrong program. A member that is not ready gives no reply, because CoreDNS and dnsmasq pass SERVFAIL
 * on instead of asking the next member.
 */
@NullMarked
package io.registry.server.dns;

import org.jspecify.annotations.NullMarked;
