/**
 * Reads text as people save, type and paste it. Server and client share these rules.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.api.text;

import org.jspecify.annotations.NullMarked;
