/**
 * An authoritative DNS server for one domain, whose names are the services. It reads through {@code Discovery}, and never
 * forwards or resolves. dnsjava only parses and writes messages.
 */
@NullMarked
package io.registry.server.dns;

import org.jspecify.annotations.NullMarked;
