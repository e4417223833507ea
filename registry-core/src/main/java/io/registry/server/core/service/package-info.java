/**
 * The index of services over all publications: immutable views and their bytes, operator overrides, mass-loss
 * protection, and the effect of zones and warm-ups on a list.
 *
 * <p>{@code ServiceView} is one revision, and {@code ServicePayload} its JSON for one {@code Selection}. Revisions
 * increase across all services of a member, so a recreated service never goes backwards.
 *
 * <p>The traffic rule, zones and warm-up steps are part of the revision ({@code Routing}), so a list depends only on
 * revision and selection. {@code ZoneSizes} decides which zones serve themselves, and {@code WarmUps} publishes the
 * steps. {@code Selection.ALL} and {@code ServiceView.instances} ignore the rule.
 */
@NullMarked
package io.registry.server.core.service;

import org.jspecify.annotations.NullMarked;
