/**
 * The Java SDK: creates and configures a {@link io.registry.api.NamingService}. Applications use only this package,
 * {@code io.registry.client.metrics} and {@code io.registry.api} with its subpackages.
 */
@NullMarked
package io.registry.client;

import org.jspecify.annotations.NullMarked;
