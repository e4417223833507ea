/**
 * Reads the rows of Nacos's tables from a MySQL dump, for the command {@code import}. It knows no server, and no server
 * uses it. {@link Tokens} splits the file, {@link Statements} reads it, and {@link Dump} is the result.
 */
@NullMarked
package io.registry.server.cli.dump;

import org.jspecify.annotations.NullMarked;
