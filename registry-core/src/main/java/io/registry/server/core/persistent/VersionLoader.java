package io.registry.server.core.persistent;

import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds the versions of a snapshot to a state, so that equal texts of one entry share their memory. The snapshot groups the
 * versions by entry, and has them after all entries and gray releases.
 */
final class VersionLoader implements BiConsumer<Long, ConfigVersion> {

    private final PersistentState.Builder state;

    /** The entry whose versions are being read. */
    private @Nullable ConfigKey key;

    /** The texts of that entry, by MD5. */
    private final Map<String, ConfigEntry> texts = new HashMap<>();

    VersionLoader(PersistentState.Builder state) {
        this.state = state;
    }

    @Override
    public void accept(Long id, ConfigVersion version) {
        if (key == null || !key.equals(version.key())) {
            key = version.key();
            texts.clear();
            state.gray
                    .of(key)
                    .all()
                    .forEach(release -> texts.put(release.entry().md5(), release.entry()));
            ConfigEntry current = state.configuration.get(key);
            if (current != null) {
                texts.put(current.md5(), current);
            }
        }
        ConfigEntry same = texts.putIfAbsent(version.entry().md5(), version.entry());
        state.history = state.history.plus(version.sharing(key, same));
    }
}
