/**
 * Zones and traffic rules for operators: their routes, and the metric and problem of a zone that spills. The core applies
 * the rules, in {@code ServiceView} and {@code WarmUps}.
 */
@NullMarked
package io.registry.server.traffic;

import org.jspecify.annotations.NullMarked;
