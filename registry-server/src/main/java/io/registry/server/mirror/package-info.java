/** The mirror to another registry: {@code sync} copies the instances, and {@code report} compares both sides. */
@NullMarked
package io.registry.server.mirror;

import org.jspecify.annotations.NullMarked;
