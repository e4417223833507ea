/**
 * What the imports of configuration and the refresh of beans share.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.spring.internal;

import org.jspecify.annotations.NullMarked;
