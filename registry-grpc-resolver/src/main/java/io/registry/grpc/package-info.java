/**
 * A gRPC name resolver for {@code registry:///service} targets. Uses only the public APIs of the client and {@code
 * io.grpc}, and no particular transport.
 */
@NullMarked
package io.registry.grpc;

import org.jspecify.annotations.NullMarked;
