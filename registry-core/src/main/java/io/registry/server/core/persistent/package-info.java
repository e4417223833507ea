/**
 * The state that Raft replicates: its values, commands and encodings ({@code persistent.proto}), and the port to the
 * Raft log.
 */
@NullMarked
package io.registry.server.core.persistent;

import org.jspecify.annotations.NullMarked;
