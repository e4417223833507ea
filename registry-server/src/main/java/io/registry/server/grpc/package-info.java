/**
 * The gRPC port for clients: connections, requests and pushes.
 *
 * <p>Translates messages into calls of the core's operators and results into bytes; the registry's rules are in the
 * core. A client is identified by its transport, never by the content of a message.
 */
@NullMarked
package io.registry.server.grpc;

import org.jspecify.annotations.NullMarked;
