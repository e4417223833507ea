package io.registry.spring.internal.config;

import io.registry.api.ConfigService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Config;
import io.registry.api.model.ConfigSnapshot;
import io.registry.spring.internal.ImportLocation;
import io.registry.spring.internal.MalformedEntryException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the contents that an application has run with, and finds them for a start that cannot use the registry's.
 *
 * <p>They are saved as one snapshot. Spring finds the imports one by one, so a start uses the snapshot that has most of
 * those found so far, and of several such the newest. Without one, there may be good copies of single entries, from
 * version 2.0.0 or from another application.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
final class GoodCopies {

    private final ConfigService service;
    private final EntryParser parser;
    private final Set<String> imported = new HashSet<>();

    /** Null until they are needed. */
    private @Nullable List<ConfigSnapshot> snapshots;

    GoodCopies(ConfigService service, EntryParser parser) {
        this.service = service;
        this.parser = parser;
    }

    void save(List<ImportedEntry> entries) {
        Map<String, Optional<Config>> states = new HashMap<>();
        entries.forEach(entry -> states.put(
                name(entry.location()), Optional.ofNullable(entry.text().config())));
        service.saveSnapshot(new ConfigSnapshot(states));
        states.values().forEach(state -> state.ifPresent(service::markGood));
    }

    void add(ImportLocation location) {
        imported.add(name(location));
    }

    /** Another application may have marked a content as good that this one cannot parse. */
    Optional<EntryText> find(ImportLocation location, boolean required) {
        try {
            Map<String, Optional<Config>> snapshot = snapshot();
            Optional<Config> state = snapshot.containsKey(name(location))
                    ? snapshot.getOrDefault(name(location), Optional.empty())
                    : service.getLastGood(location.dataId(), location.group());
            return Optional.of(parser.parse(location, state)).filter(text -> !required || !text.isAbsent());
        } catch (RegistryException | MalformedEntryException e) {
            return Optional.empty();
        }
    }

    boolean hasSnapshot() {
        return !snapshot().isEmpty();
    }

    boolean isInSnapshot(ImportedEntry entry) {
        return snapshot().getOrDefault(name(entry.location()), Optional.empty()).isPresent();
    }

    private Map<String, Optional<Config>> snapshot() {
        if (snapshots == null) {
            snapshots = service.loadSnapshots();
        }
        Map<String, Optional<Config>> best = Map.of();
        for (ConfigSnapshot each : snapshots) {
            best = coverage(each.entries()) > coverage(best) ? each.entries() : best;
        }
        return best;
    }

    private long coverage(Map<String, Optional<Config>> snapshot) {
        return imported.stream().filter(snapshot::containsKey).count();
    }

    private static String name(ImportLocation location) {
        return location.group() + "/" + location.dataId();
    }
}
