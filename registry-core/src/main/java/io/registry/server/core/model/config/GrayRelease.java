package io.registry.server.core.model.config;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A text of a configuration entry that only some clients get.
 *
 * @param entry its type counts only without a plain entry; application, description and tags are empty unless they were
 *     given for the promotion
 */
public record GrayRelease(GrayRule rule, ConfigEntry entry) {

    public String name() {
        return rule.name();
    }

    /**
     * Returns whether a promotion would replace a text that was written after this release began. A release that
     * was stopped, and started again with the same text, goes on.
     *
     * @param versions those of the entry, the newest first
     */
    public boolean replacesEdit(@Nullable ConfigEntry plain, List<ConfigVersion> versions) {
        if (plain == null || plain.md5().equals(entry.md5())) {
            return false;
        }
        String base = plain.md5();
        Set<String> laterBases = new HashSet<>();
        ConfigEntry begun = entry;
        // The first text of the release, once its start has been passed.
        ConfigEntry first = null;
        for (ConfigVersion version : versions) {
            boolean created = version.change() == ConfigVersion.Change.CREATED;
            laterBases.add(base);
            if (version.gray() == null) {
                base = created ? "" : version.entry().md5();
            } else if (version.grayName().equals(name())) {
                if (first != null) {
                    if (!mayBeSameText(first, version.entry())
                            || laterBases.contains(version.entry().md5())) {
                        return false;
                    }
                    begun = version.entry();
                }
                if (created && !base.equals(plain.md5())) {
                    return true;
                }
                first = created ? version.entry() : null;
            }
        }
        // The start may have left the history. It is dated after the base text of that time, and StateEditor keeps
        // it from being dated after a later one.
        return first == null && plain.changedMillis() >= begun.createdMillis();
    }

    /** Encrypting a text again changes its MD5. */
    private static boolean mayBeSameText(ConfigEntry one, ConfigEntry other) {
        return one.md5().equals(other.md5())
                || (!one.encryptedDataKey().isEmpty()
                        && one.content().length() == other.content().length());
    }

    /** Returns this release with another time of its start. */
    public GrayRelease begunAt(long millis) {
        return new GrayRelease(
                rule,
                new ConfigEntry(
                        entry.content(),
                        entry.md5(),
                        entry.type(),
                        entry.encryptedDataKey(),
                        entry.application(),
                        millis,
                        entry.changedMillis(),
                        entry.writeId(),
                        entry.description(),
                        entry.tags(),
                        entry.id()));
    }

    /** Returns the content that a promotion stores in place of the plain entry. */
    public ConfigEntry promoted(@Nullable ConfigEntry plain) {
        return plain == null
                ? entry
                : new ConfigEntry(
                        entry.content(),
                        entry.md5(),
                        plain.type(),
                        entry.encryptedDataKey(),
                        (entry.application().isEmpty() ? plain : entry).application(),
                        entry.createdMillis(),
                        entry.changedMillis(),
                        entry.writeId(),
                        (entry.description().isEmpty() ? plain : entry).description(),
                        (entry.tags().isEmpty() ? plain : entry).tags(),
                        entry.id());
    }
}
