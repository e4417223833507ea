/** Checks that configuration texts are well-formed, within bounds on time, depth and memory, and finds their secrets. */
@NullMarked
package io.registry.server.syntax;

import org.jspecify.annotations.NullMarked;
