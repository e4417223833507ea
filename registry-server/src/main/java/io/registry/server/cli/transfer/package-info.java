/**
 * Copies the persistent state of a running registry or a dump to another registry, for the commands {@code import} and {@code export}.
 * Each {@link Pass} reads both sides, so a run can be interrupted and repeated. The {@link Marks} at the server tell which
 * side has changed an item, and {@link Change} decides what is copied.
 */
@NullMarked
package io.registry.server.cli.transfer;

import org.jspecify.annotations.NullMarked;
