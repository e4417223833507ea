/** Limits and overload, against running servers. */
@NullMarked
package io.registry.server.e2e.limits;

import org.jspecify.annotations.NullMarked;
