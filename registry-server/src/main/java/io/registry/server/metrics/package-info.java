/** Metrics that keep state of their own: push latencies, and gauges that follow the membership. */
@NullMarked
package io.registry.server.metrics;

import org.jspecify.annotations.NullMarked;
