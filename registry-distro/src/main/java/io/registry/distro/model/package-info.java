/**
 * The immutable values of replication: ids, versions and records. They are comparable where needed, so that no
 * behaviour depends on hash order.
 */
@NullMarked
package io.registry.distro.model;

import org.jspecify.annotations.NullMarked;
