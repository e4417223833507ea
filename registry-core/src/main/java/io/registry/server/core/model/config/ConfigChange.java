package io.registry.server.core.model.config;

import org.jspecify.annotations.Nullable;

/** The effect of a command on a configuration entry. */
public record ConfigChange(ConfigTexts before, ConfigTexts after) {

    public ConfigKey key() {
        return after.key();
    }

    /** Returns whether a client may get another text now. The repair of a lost entry takes theirs. */
    public boolean textChanged() {
        return after.isAbsent()
                || before.loss() != null
                || !md5(before.plain()).equals(md5(after.plain()))
                || !before.gray().all().equals(after.gray().all());
    }

    /** Returns whether a client gets another text now. {@code md5} is that of its copy; empty if it has none. */
    public boolean reaches(GrayClient client, String md5) {
        return !after.spares(client, md5)
                && (!before.md5(client).equals(after.md5(client))
                        || before.spares(client, md5)
                        || after.isAbsent() && !md5.isEmpty());
    }

    /** Returns whether an absent, lost entry has been published with a content that its listeners have reported. */
    public boolean returnsLostContent() {
        Losses.Mark loss = before.loss();
        return loss != null
                && before.plain() == null
                && after.loss() == null
                && loss.md5s().contains(md5(after.plain()));
    }

    private static String md5(@Nullable ConfigEntry entry) {
        return entry == null ? "" : entry.md5();
    }
}
