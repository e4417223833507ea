package io.registry.server.core.config;

import java.util.Locale;

/** When a caller wants a write to {@linkplain ForcedRefreshes force a refresh}. */
public enum Heal {
    ALWAYS,
    /** Only if a content from the history returns to a Nacos client that is retrying. */
    RETRYING;

    public String externalName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
