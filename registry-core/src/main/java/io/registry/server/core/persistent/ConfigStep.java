package io.registry.server.core.persistent;

import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.WriteContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a change set does to one entry. Without an edit or a version, it deletes the entry.
 *
 * @param replaces the write id of the entry that was checked, so that not even its type can have changed since; null if it was absent
 * @param writeId gives a new entry its own id
 * @param versionId the version whose entry is stored again; 0 for none
 */
public record ConfigStep(
        ConfigKey key, @Nullable Long replaces, @Nullable ConfigEdit edit, long writeId, long versionId) {

    public static ConfigStep of(
            ConfigKey key, @Nullable ConfigEntry present, @Nullable ConfigEdit edit, long writeId, long versionId) {
        return new ConfigStep(key, present == null ? null : present.writeId(), edit, writeId, versionId);
    }

    /** Returns whether the entry is as it was checked, and the version is still there. */
    public boolean fits(PersistentState state) {
        ConfigEntry present = state.configuration().get(key);
        return Objects.equals(replaces, present == null ? null : present.writeId())
                && (versionId == 0 || state.history().version(versionId) != null);
    }

    /** Returns what the step stores in a state that it fits; null for a deletion. */
    public @Nullable ConfigEntry content(PersistentState state, WriteContext context) {
        if (edit != null) {
            return edit.applyTo(state.configuration().get(key), context.withWriteId(writeId));
        }
        ConfigVersion version = state.history().version(versionId);
        return version == null ? null : version.entry();
    }
}
