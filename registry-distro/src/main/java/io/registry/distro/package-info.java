/**
 * Eventually consistent replication of ephemeral clients' data, with one versioned record per client.
 *
 * <p>This module knows nothing of services or instances. It has no threads, clocks, sockets or randomness; those come
 * through the interfaces in {@code port}. All code runs on the caller's event loop.
 */
@NullMarked
package io.registry.distro;

import org.jspecify.annotations.NullMarked;
