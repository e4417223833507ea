/** Implements the core's persistent log with Apache Ratis. Knows neither the proposers nor the client protocols. */
@NullMarked
package io.registry.server.raft;

import org.jspecify.annotations.NullMarked;
