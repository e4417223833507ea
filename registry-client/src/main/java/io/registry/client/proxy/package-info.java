/**
 * The naming operations over gRPC and HTTP.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.proxy;

import org.jspecify.annotations.NullMarked;
