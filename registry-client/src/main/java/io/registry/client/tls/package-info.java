/**
 * TLS configuration for gRPC and HTTP.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.tls;

import org.jspecify.annotations.NullMarked;
