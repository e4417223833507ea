package io.registry.server.core.model.config;

import org.jspecify.annotations.Nullable;

/**
 * One change of a configuration entry.
 *
 * @param id positive; grows with every change in the cluster
 * @param entry the first entry if it was created, otherwise the entry before the change
 * @param user empty if the caller was anonymous
 * @param atMillis by the clock of the member that took the change; see {@link HistoryRules}
 * @param message the reason that the caller gave for the change; may be empty
 * @param gray if a gray release changed, its rule at the time of {@code entry}; null for the plain text
 * @param changeSet null for a single write
 */
public record ConfigVersion(
        long id,
        ConfigKey key,
        Change change,
        ConfigEntry entry,
        String user,
        String address,
        long atMillis,
        String message,
        @Nullable GrayRule gray,
        @Nullable ChangeSetMark changeSet,
        WriteAction action) {

    /** A single write of the plain text. */
    public ConfigVersion(
            long id,
            ConfigKey key,
            Change change,
            ConfigEntry entry,
            String user,
            String address,
            long atMillis,
            String message) {
        this(id, key, change, entry, user, address, atMillis, message, null, null, WriteAction.NONE);
    }

    public enum Change {
        CREATED,
        UPDATED,
        DELETED
    }

    /** Returns the name of the gray release that changed; empty for the plain text. */
    public String grayName() {
        return gray == null ? "" : gray.name();
    }

    /** Returns the time that the change gave to its entry. Unlike {@link #atMillis}, that never falls. */
    public long changedMillis() {
        return Math.max(atMillis, entry.changedMillis());
    }

    /** Returns an equal version that holds these objects instead of its own. */
    public ConfigVersion sharing(ConfigKey equalKey, @Nullable ConfigEntry other) {
        return new ConfigVersion(
                id,
                equalKey,
                change,
                entry.sharingText(other),
                user,
                address,
                atMillis,
                message,
                gray,
                changeSet,
                action);
    }
}
