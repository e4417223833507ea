/**
 * The state that Raft replicates, and the port to the Raft log. Its values are in {@code core.model}.
 *
 * <p>Each subject has two files. For example, {@link TrafficCommand} says what the commands do, and {@link TrafficStorage} maps
 * those commands and the subject's records to the messages of {@code persistent.proto}.
 */
@NullMarked
package io.registry.server.core.persistent;

import org.jspecify.annotations.NullMarked;
