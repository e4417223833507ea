/**
 * The streams between members that carry Distro messages and calls: handshake, frames, and the gRPC transport. A
 * stream is authenticated and ordered, and drops messages rather than block.
 */
@NullMarked
package io.registry.server.peer;

import org.jspecify.annotations.NullMarked;
