/** Scheduling on the caller's loop: keyed tasks that merge while pending, and a single timer for many deadlines. */
@NullMarked
package io.registry.distro.task;

import org.jspecify.annotations.NullMarked;
