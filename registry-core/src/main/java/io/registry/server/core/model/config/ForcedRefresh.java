package io.registry.server.core.model.config;

import org.jspecify.annotations.Nullable;

/** The entries of a command whose Nacos listeners get an interim content before the stored one. */
public enum ForcedRefresh {
    NONE,
    /** Those that have a base content afterwards. */
    CONTENTS,
    /** Deleted ones too, whose values are then taken from all running applications. */
    ALL;

    public boolean covers(@Nullable ConfigEntry after) {
        return this == ALL || this == CONTENTS && after != null;
    }
}
