/**
 * The loop on which all naming state is written, and the events that it delivers in order after each turn.
 */
@NullMarked
package io.registry.server.core.event;

import org.jspecify.annotations.NullMarked;
