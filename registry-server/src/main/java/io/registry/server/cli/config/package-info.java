/** The {@code config} commands: single entries, and a folder that holds those of a namespace. */
@NullMarked
package io.registry.server.cli.config;

import org.jspecify.annotations.NullMarked;
