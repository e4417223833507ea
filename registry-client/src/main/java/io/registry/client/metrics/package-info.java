/** Exposes client metrics to Micrometer. No other package uses this optional dependency. */
@NullMarked
package io.registry.client.metrics;

import org.jspecify.annotations.NullMarked;
