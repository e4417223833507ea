/**
 * The Java SDK: creates and configures a {@link io.registry.api.NamingService}. Applications use only this package and
 * {@code io.registry.api}.
 */
@NullMarked
package io.registry.client;

import org.jspecify.annotations.NullMarked;
