package io.registry.server.core.persistent;

import org.jspecify.annotations.Nullable;

/**
 * The effect of a command on a configuration entry.
 *
 * @param before null if the entry did not exist
 * @param after null if the entry was removed
 */
public record ConfigChange(
        ConfigKey key,
        @Nullable ConfigEntry before,
        @Nullable ConfigEntry after) {

    /** Returns whether the text changed. */
    public boolean textChanged() {
        return before == null || after == null || !before.md5().equals(after.md5());
    }
}
