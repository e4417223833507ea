/**
 * The commands of the jar other than serving; {@code Commands} lists them. They call a running server over
 * HTTP and start no part of it.
 */
@NullMarked
package io.registry.server.cli;

import org.jspecify.annotations.NullMarked;
