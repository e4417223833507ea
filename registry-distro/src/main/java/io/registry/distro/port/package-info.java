/**
 * The interfaces through which replication reaches clocks, timers, the network and its data, implemented by the server
 * and by tests. Also contains the clock that detects process pauses.
 */
@NullMarked
package io.registry.distro.port;

import org.jspecify.annotations.NullMarked;
