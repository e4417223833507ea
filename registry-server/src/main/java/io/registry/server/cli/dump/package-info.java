/**
 * Reads the rows of Nacos's tables from a MySQL dump, for the command {@code import}. It knows no server, and no server
 * uses it. {@link Tokens} splits the file, {@link Statements} reads it, and {@link Dump} is the result.
 *
 * <p>Another database may have tables with the names of Nacos's, such as {@code users}. Its {@code CREATE TABLE} tells
 * them apart by their columns. If that is missing or has only Nacos's columns, or a script edits such a table, it can
 * stop the import. The message then names the database.
 */
@NullMarked
package io.registry.server.cli.dump;

import org.jspecify.annotations.NullMarked;
