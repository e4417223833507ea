/** Immutable values for services, instances and their identities, independent of any wire format. */
@NullMarked
package io.registry.api.model;

import org.jspecify.annotations.NullMarked;
