/**
 * The gRPC connection: its state machine, client requests and server pushes.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.grpc;

import org.jspecify.annotations.NullMarked;
