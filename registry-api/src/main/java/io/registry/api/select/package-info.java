/** Filtering and weighted selection of instances. */
@NullMarked
package io.registry.api.select;

import org.jspecify.annotations.NullMarked;
