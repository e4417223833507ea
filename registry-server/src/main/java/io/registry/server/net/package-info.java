/**
 * What the ports share below their protocols: TLS, event loops, limits on accepted sockets, and the cluster secret
 * that authenticates frames. Tokens and notifications are signed with the same HMAC.
 */
@NullMarked
package io.registry.server.net;

import org.jspecify.annotations.NullMarked;
