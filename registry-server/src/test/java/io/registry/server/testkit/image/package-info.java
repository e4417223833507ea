/** Builds the container image and runs its programs, without a container engine. */
@NullMarked
package io.registry.server.testkit.image;

import org.jspecify.annotations.NullMarked;
