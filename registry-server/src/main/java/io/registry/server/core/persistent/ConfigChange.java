package io.registry.server.core.persistent;

import org.jspecify.annotations.Nullable;

/**
 * The effect of a command on a configuration entry.
 *
 * @param before null if the entry did not exist
 * @param after null if the entry was removed
 * @param conflictId the write id of a compare-and-set that failed, otherwise 0
 */
public record ConfigChange(
        ConfigKey key,
        @Nullable ConfigEntry before,
        @Nullable ConfigEntry after,
        long conflictId) {

    public ConfigChange(ConfigKey key, @Nullable ConfigEntry before, @Nullable ConfigEntry after) {
        this(key, before, after, 0);
    }

    /** Returns whether the text changed. */
    public boolean textChanged() {
        return before == null || after == null || !before.md5().equals(after.md5());
    }
}
