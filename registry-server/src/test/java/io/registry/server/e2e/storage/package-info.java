/** Data directories, restarts and backups, against running servers. */
@NullMarked
package io.registry.server.e2e.storage;

import org.jspecify.annotations.NullMarked;
