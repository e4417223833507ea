/** Failure detection for members, and the assignment of heartbeat clients to them. */
@NullMarked
package io.registry.distro.member;

import org.jspecify.annotations.NullMarked;
