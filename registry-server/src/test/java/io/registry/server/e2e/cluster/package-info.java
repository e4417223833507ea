/** Replication and membership, against running servers. */
@NullMarked
package io.registry.server.e2e.cluster;

import org.jspecify.annotations.NullMarked;
