package io.registry.server.core.persistent;

import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds the versions of a snapshot to a state, so that the texts of one entry share their memory as they did when they were
 * written. The snapshot groups the versions by entry, and has them after all entries and gray releases.
 */
final class VersionLoader implements BiConsumer<Long, ConfigVersion> {

    private final PersistentState.Builder state;

    /** The entry whose versions are being read. */
    private @Nullable ConfigKey key;

    /** The texts of that entry, by MD5. */
    private final Map<String, ConfigEntry> texts = new HashMap<>();

    /** Its version that was read last, or at first its present content. */
    private @Nullable ConfigEntry previous;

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
            previous = state.configuration.get(key);
            if (previous != null) {
                texts.put(previous.md5(), previous);
            }
        }
        ConfigEntry same = texts.get(version.entry().md5());
        ConfigVersion shared = version.sharing(key, same == null ? previous : same);
        previous = shared.entry();
        texts.putIfAbsent(previous.md5(), previous);
        state.history = state.history.plus(shared);
    }
}
