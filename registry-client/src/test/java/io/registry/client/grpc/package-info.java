/** The connection: its delays and its moves. */
@NullMarked
package io.registry.client.grpc;

import org.jspecify.annotations.NullMarked;
