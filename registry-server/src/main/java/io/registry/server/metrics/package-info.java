/** Registers meters with Micrometer: those of the core, of pushes, and gauges that follow the membership. */
@NullMarked
package io.registry.server.metrics;

import org.jspecify.annotations.NullMarked;
