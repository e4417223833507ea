/**
 * The index of services over all publications: immutable views and their bytes, operator overrides, mass-loss
 * protection, and the effect of zones and warm-ups on a list.
 */
@NullMarked
package io.registry.server.core.service;

import org.jspecify.annotations.NullMarked;
