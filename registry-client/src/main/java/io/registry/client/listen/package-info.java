/**
 * Delivery of changes to listeners and watchers.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.listen;

import org.jspecify.annotations.NullMarked;
