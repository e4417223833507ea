/**
 * The entries that {@code spring.config.import} names. {@code Imports} reads them, and lives in Spring's bootstrap
 * context. {@code ImportRefresh} applies each change, or rejects it as a whole.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.spring.internal.config;

import org.jspecify.annotations.NullMarked;
