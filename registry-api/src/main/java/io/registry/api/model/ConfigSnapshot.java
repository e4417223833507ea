package io.registry.api.model;

import java.util.Map;
import java.util.Optional;

/**
 * The states of all configuration entries that an application has run with at one time.
 *
 * @param entries by {@code GROUP/dataId}; a state is empty if the entry did not exist
 */
public record ConfigSnapshot(Map<String, Optional<Config>> entries) {

    public ConfigSnapshot {
        entries = Map.copyOf(entries);
    }
}
