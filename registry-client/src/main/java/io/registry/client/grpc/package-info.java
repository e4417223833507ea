/** The gRPC connection: its state machine, client requests and server pushes. */
@NullMarked
package io.registry.client.grpc;

import org.jspecify.annotations.NullMarked;
