package io.registry.server.core.persistent;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.HistoryRules;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The plan that takes a namespace back to a point in time. Changes made at that very millisecond stay. Every member
 * derives the plan from its state, so the command holds only the token. It covers plain texts: a gray release stays, unless
 * its entry is deleted.
 *
 * <p>From feature level 14, it leaves out the entries that Dubbo generates, since they describe the running processes.
 *
 * <p>A version has the time of the member that took the change. A wrong clock is noticed only while that time lies in
 * the future, or if a later version of the entry has an earlier time.
 *
 * @param steps in key order
 * @param incomplete the entries whose state at that time is no longer known, or was dated by a wrong clock, in key order; they stay as they are.
 *     Dubbo's definitions among them are not listed, since no call depends on them
 * @param deletionsKnown false if an entry may have existed then, and have been deleted since without a trace
 * @param token changes whenever the plan or an entry in its steps does
 */
public record Rewind(
        String namespace,
        long atMillis,
        List<Step> steps,
        List<ConfigKey> incomplete,
        boolean deletionsKnown,
        String token) {

    /** So far may the clocks of members differ before a version counts as dated in the future. */
    private static final long SKEW_MILLIS = 1_000;

    public enum Action {
        RESTORE,
        CHANGE,
        DELETE
    }

    /**
     * What happens to one entry.
     *
     * @param current null if it is absent now
     * @param version holds the entry of that time; null if it was absent then
     */
    public record Step(
            ConfigKey key,
            @Nullable ConfigEntry current,
            @Nullable ConfigVersion version) {

        public Action action() {
            return version == null ? Action.DELETE : current == null ? Action.RESTORE : Action.CHANGE;
        }

        /** Returns the entry of that time, or null. */
        public @Nullable ConfigEntry target() {
            return version == null ? null : version.entry();
        }
    }

    /** Returns whether the steps certainly lead to the namespace of that time. */
    public boolean isComplete() {
        return deletionsKnown && incomplete.isEmpty();
    }

    /** Compares the times of the namespace's entries and versions, and examines only the entries with a later one. */
    public static Rewind plan(
            PersistentState state, String namespace, long atMillis, long nowMillis, HistoryRules rules) {
        String name = new ConfigKey(namespace, "", "").namespace();
        ConfigHistory history = state.history();
        Set<ConfigKey> keys = new TreeSet<>(history.keysChangedAfter(name, atMillis));
        ConfigKey.within(name, state.configuration()).forEach((key, entry) -> {
            if (entry.changedMillis() > atMillis) {
                keys.add(key);
            }
        });
        List<Step> steps = new ArrayList<>();
        List<ConfigKey> incomplete = new ArrayList<>();
        for (ConfigKey key : keys) {
            if (state.isVersion2() && Dubbo.isGenerated(key.group(), key.dataId())) {
                continue;
            }
            ConfigEntry current = state.configuration().get(key);
            List<ConfigVersion> writes = ofBaseText(history.versions(key));
            List<ConfigVersion> versions = state.isVersion2() ? ofBaseText(history.changes(key, current)) : writes;
            ConfigVersion next = firstAfter(versions, atMillis);
            ConfigVersion nextWrite = firstAfter(writes, atMillis);
            ConfigEntry then =
                    next == null ? current : next.change() == ConfigVersion.Change.CREATED ? null : next.entry();
            if (then != null && then.changedMillis() > atMillis
                    // What is left of a rollback tells nothing.
                    || nextWrite != null && (next == null || nextWrite.id() < next.id())
                    || rules != HistoryRules.LEVEL_3
                            && next != null
                            && isMisdated(next, versions, atMillis, nowMillis)) {
                incomplete.add(key);
            } else if (then == null ? current != null : current == null || !then.hasContentOf(current)) {
                steps.add(new Step(key, current, then == null ? null : next));
            }
        }
        boolean deletionsKnown = history.marks().completeSince(name) <= atMillis;
        return new Rewind(
                name,
                atMillis,
                List.copyOf(steps),
                incomplete.stream()
                        .filter(key -> !Dubbo.isDefinition(key.group(), key.dataId()))
                        .toList(),
                deletionsKnown,
                token(steps, incomplete, deletionsKnown));
    }

    private static List<ConfigVersion> ofBaseText(List<ConfigVersion> versions) {
        return versions.stream().filter(version -> version.gray() == null).toList();
    }

    private static @Nullable ConfigVersion firstAfter(List<ConfigVersion> newestFirst, long atMillis) {
        ConfigVersion first = null;
        for (ConfigVersion version : newestFirst) {
            if (version.atMillis() > atMillis) {
                first = version;
            }
        }
        return first;
    }

    /** Returns whether a version that is dated after a time may have been made before it. */
    private static boolean isMisdated(ConfigVersion version, List<ConfigVersion> all, long atMillis, long nowMillis) {
        return version.atMillis() > nowMillis + SKEW_MILLIS
                || all.stream().anyMatch(other -> other.id() > version.id() && other.atMillis() <= atMillis);
    }

    /** Stored commands hold the result, so it must never change. */
    private static String token(List<Step> steps, List<ConfigKey> incomplete, boolean deletionsKnown) {
        Hasher digest = Hashing.sha256().newHasher();
        Consumer<String> line = text -> digest.putString(text + "\n", StandardCharsets.UTF_8);
        for (Step step : steps) {
            line.accept(name(step.key()) + " "
                    + (step.current() == null ? "-" : step.current().writeId()) + " "
                    + (step.version() == null ? "-" : step.version().id()));
        }
        incomplete.forEach(key -> line.accept(name(key)));
        line.accept(Boolean.toString(deletionsKnown));
        return digest.hash().toString().substring(0, 32);
    }

    private static String name(ConfigKey key) {
        return key.namespace() + " " + key.group() + " " + key.dataId();
    }
}
