/**
 * Login and renewal of the access token.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.access;

import org.jspecify.annotations.NullMarked;
