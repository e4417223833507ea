/** Compares the client's native image metadata with what the client really looks up. */
@NullMarked
package io.registry.client.nativeimage;

import org.jspecify.annotations.NullMarked;
