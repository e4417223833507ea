/**
 * Copies ephemeral instances to and from another registry that speaks Nacos's protocols. Every member that has the
 * settings does the whole work, so there is no election and no handover; those that export only spread their
 * connections over the other side's servers. A copy is known by its instance id, and is never copied again.
 */
@NullMarked
package io.registry.server.mirror;

import org.jspecify.annotations.NullMarked;
