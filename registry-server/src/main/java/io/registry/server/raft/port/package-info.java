/** The Raft port: its sockets and messages, and the check that a caller belongs to this cluster and its log. */
@NullMarked
package io.registry.server.raft.port;

import org.jspecify.annotations.NullMarked;
