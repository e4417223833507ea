/** In-memory storage of live records, tombstones and checksums. It uses no clock and no listener. */
@NullMarked
package io.registry.distro.store;

import org.jspecify.annotations.NullMarked;
