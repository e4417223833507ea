/** Moves client connections between members: to even out their load, and away from a member that stops serving. */
@NullMarked
package io.registry.server.core.balance;

import org.jspecify.annotations.NullMarked;
