package io.registry.server.api.config.history;

import org.jspecify.annotations.Nullable;

/**
 * The result of a call with {@code heal}.
 *
 * @param writes always 1
 * @param warning why an application may keep its values
 */
record HealingWrites(
        int writes, @Nullable String warning, @Nullable String fault) {}
