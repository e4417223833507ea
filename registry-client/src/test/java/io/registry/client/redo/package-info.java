/** Tests of the retries of desired state. */
@NullMarked
package io.registry.client.redo;

import org.jspecify.annotations.NullMarked;
