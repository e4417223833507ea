/** Bounds the work that callers have in progress. Not for the event loop. */
@NullMarked
package io.registry.server.concurrent;

import org.jspecify.annotations.NullMarked;
