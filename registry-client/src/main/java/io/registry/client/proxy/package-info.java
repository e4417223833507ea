/** The naming operations over gRPC and HTTP. */
@NullMarked
package io.registry.client.proxy;

import org.jspecify.annotations.NullMarked;
