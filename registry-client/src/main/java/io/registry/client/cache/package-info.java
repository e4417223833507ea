/** Cached services: in memory, on disk, and in failover files. */
@NullMarked
package io.registry.client.cache;

import org.jspecify.annotations.NullMarked;
