package io.registry.server.core.model.config;

import org.jspecify.annotations.Nullable;

/** The effect of a command on a configuration entry. */
public record ConfigChange(ConfigTexts before, ConfigTexts after) {

    public ConfigKey key() {
        return after.key();
    }

    /** Returns whether a client may get another text now. */
    public boolean textChanged() {
        return !md5(before.plain()).equals(md5(after.plain()))
                || !before.gray().all().equals(after.gray().all());
    }

    /** Returns whether this client gets another text now. */
    public boolean reaches(GrayClient client) {
        return !before.md5(client).equals(after.md5(client));
    }

    private static String md5(@Nullable ConfigEntry entry) {
        return entry == null ? "" : entry.md5();
    }
}
