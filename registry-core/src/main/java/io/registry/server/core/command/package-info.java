/**
 * What clients and operators can ask for: validation, limits, routing to the owner, and the turn on the loop. Knows no
 * protocol.
 */
@NullMarked
package io.registry.server.core.command;

import org.jspecify.annotations.NullMarked;
