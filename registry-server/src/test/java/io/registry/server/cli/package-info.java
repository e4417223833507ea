/** Tests of the commands of the jar. */
@NullMarked
package io.registry.server.cli;

import org.jspecify.annotations.NullMarked;
