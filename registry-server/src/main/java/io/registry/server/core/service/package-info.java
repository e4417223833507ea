/**
 * The index of services over all publications: immutable views and their bytes, operator overrides, and mass-loss
 * protection.
 */
@NullMarked
package io.registry.server.core.service;

import org.jspecify.annotations.NullMarked;
