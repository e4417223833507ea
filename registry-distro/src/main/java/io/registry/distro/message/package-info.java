/**
 * The messages between nodes, as plain values. The protocol tolerates their loss, delay, duplication and reordering.
 */
@NullMarked
package io.registry.distro.message;

import org.jspecify.annotations.NullMarked;
