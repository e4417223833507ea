/**
 * Reconciles the application's desired state with the state acknowledged on the current connection.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.redo;

import org.jspecify.annotations.NullMarked;
