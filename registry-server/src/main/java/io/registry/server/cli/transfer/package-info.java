/**
 * Copies the persistent state of one running registry to another, for the commands {@code import} and {@code export}.
 * It keeps no record of its own: each {@link Pass} reads both sides, so a run can be interrupted and repeated.
 */
@NullMarked
package io.registry.server.cli.transfer;

import org.jspecify.annotations.NullMarked;
