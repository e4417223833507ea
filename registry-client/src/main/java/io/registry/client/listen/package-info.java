/** Delivery of changes to listeners and watchers. */
@NullMarked
package io.registry.client.listen;

import org.jspecify.annotations.NullMarked;
