/**
 * The state that Raft replicates, its commands and their encodings ({@code persistent.proto}), and the port to the
 * Raft log. The values are in {@code core.model}.
 */
@NullMarked
package io.registry.server.core.persistent;

import org.jspecify.annotations.NullMarked;
