/** Listener interfaces and their events. */
@NullMarked
package io.registry.api.listen;

import org.jspecify.annotations.NullMarked;
