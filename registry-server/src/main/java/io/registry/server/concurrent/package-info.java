/** Bounds blocking work on the callers' threads. Not for the event loop. */
@NullMarked
package io.registry.server.concurrent;

import org.jspecify.annotations.NullMarked;
