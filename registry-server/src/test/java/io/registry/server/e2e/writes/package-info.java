/** Every write route, with the reads that show what it has done. */
@NullMarked
package io.registry.server.e2e.writes;

import org.jspecify.annotations.NullMarked;
