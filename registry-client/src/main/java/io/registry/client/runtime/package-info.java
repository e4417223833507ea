/**
 * The threads, clock, timeouts and network access that all clients in a process share, and per-client counters.
 * Contains no naming logic.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.runtime;

import org.jspecify.annotations.NullMarked;
