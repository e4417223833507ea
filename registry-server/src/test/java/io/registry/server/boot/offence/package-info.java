/** Types that only the start-up code may name, and that a planted offence names. */
@NullMarked
package io.registry.server.boot.offence;

import org.jspecify.annotations.NullMarked;
