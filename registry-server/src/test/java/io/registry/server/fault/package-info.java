/**
 * Clusters of real processes that are killed, frozen and partitioned at random, under clients of many kinds; and the
 * invariants that hold after recovery.
 */
@NullMarked
package io.registry.server.fault;

import org.jspecify.annotations.NullMarked;
