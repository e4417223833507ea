/**
 * Cached services: in memory, on disk, and in failover files.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.cache;

import org.jspecify.annotations.NullMarked;
