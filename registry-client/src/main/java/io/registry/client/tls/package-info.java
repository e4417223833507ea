/** TLS configuration for gRPC and HTTP. */
@NullMarked
package io.registry.client.tls;

import org.jspecify.annotations.NullMarked;
