/** Tests of the flight recorder, on real files. */
@NullMarked
package io.registry.server.audit;

import org.jspecify.annotations.NullMarked;
