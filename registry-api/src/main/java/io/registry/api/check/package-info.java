/** Pure functions that validate names, addresses, weights and metadata. */
@NullMarked
package io.registry.api.check;

import org.jspecify.annotations.NullMarked;
