/**
 * Active health checks of persistent and ephemeral instances: schedule, probes, and the networks that probes may reach.
 */
@NullMarked
package io.registry.server.health;

import org.jspecify.annotations.NullMarked;
