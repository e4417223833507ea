/** Connections, heartbeat clients and their publications. */
@NullMarked
package io.registry.server.core.client;

import org.jspecify.annotations.NullMarked;
