package io.registry.server.core.model.config;

import io.registry.server.core.model.config.EntryVersions.Rank;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The earlier versions of all configuration entries, as an immutable value. Adding or dropping a version takes
 * logarithmic time. An entry always loses its oldest version first, so those that it keeps have no gap.
 *
 * <p>Which versions are dropped, and so their {@linkplain ConfigBytes#version size}, is part of what a stored command
 * means. Other rules need new {@link HistoryRules}.
 */
public final class ConfigHistory {

    /** One command drops at most so many versions for their age, so that it does not hold up others. */
    private static final int EXPIRED_MAX = 10_000;

    /** When the one pool of {@link HistoryRules#LEVEL_3} is full, no entry keeps more than this part of it. */
    private static final int PARTS_MIN = 4;

    public static final ConfigHistory EMPTY = new ConfigHistory(
            TreePMap.empty(),
            TreePMap.empty(),
            TreePSet.empty(),
            TreePSet.empty(),
            HistoryShares.of(HistoryRules.LEVEL_12, List.of()),
            null,
            0,
            HistoryMarks.NONE);

    private final TreePMap<ConfigKey, EntryVersions> byKey;
    private final TreePMap<Long, ConfigVersion> byId;

    /** The entries that can lose a version for its age, the oldest first. */
    private final TreePSet<Rank> byAge;

    /** The entries with several versions, the largest first. */
    private final TreePSet<Rank> bySize;

    private final HistoryShares shares;

    /** Those of {@link HistoryRules#LEVEL_5}. Null until a command with these rules finds the history full. */
    private final @Nullable HistoryShares olderShares;

    private final long bytes;
    private final HistoryMarks marks;

    private ConfigHistory(
            TreePMap<ConfigKey, EntryVersions> byKey,
            TreePMap<Long, ConfigVersion> byId,
            TreePSet<Rank> byAge,
            TreePSet<Rank> bySize,
            HistoryShares shares,
            @Nullable HistoryShares olderShares,
            long bytes,
            HistoryMarks marks) {
        this.byKey = byKey;
        this.byId = byId;
        this.byAge = byAge;
        this.bySize = bySize;
        this.shares = shares;
        this.olderShares = olderShares;
        this.bytes = bytes;
        this.marks = marks;
    }

    /** Returns the number of versions. */
    public int size() {
        return byId.size();
    }

    /** Returns the estimated heap size of the versions, as if none shared its text. */
    public long bytes() {
        return bytes;
    }

    /** Returns the highest id that a version has had. */
    public long lastId() {
        return marks.lastId();
    }

    public @Nullable ConfigVersion version(long id) {
        return byId.get(id);
    }

    /** Returns the versions with a higher id, in the order of their ids. */
    public Iterable<ConfigVersion> after(long id) {
        return byId.tailMap(id, false).values();
    }

    /** Returns a version for each write of an entry and of its gray releases, the newest first. */
    public List<ConfigVersion> versions(ConfigKey key) {
        return List.copyOf(versionsOf(key).versions().descendingMap().values());
    }

    /**
     * Like {@link #versions}, with one version for the {@link TwoWrites} of a rollback. That has the id of the first, and
     * the time and author of the second. A first write that nothing has finished keeps its mark.
     *
     * @param present the entry; null if it is absent
     */
    public List<ConfigVersion> changes(ConfigKey key, @Nullable ConfigEntry present) {
        return TwoWrites.joined(versionsOf(key).versions().values(), present);
    }

    /** Returns the latest version of the plain text. */
    public @Nullable ConfigVersion newest(ConfigKey key) {
        for (ConfigVersion each : versionsOf(key).versions().descendingMap().values()) {
            if (each.gray() == null) {
                return each;
            }
        }
        return null;
    }

    /** Returns the versions that are left of a change set, the oldest first. Scans all versions. */
    public List<ConfigVersion> ofChangeSet(String id) {
        return byId.values().stream()
                .filter(each ->
                        each.changeSet() != null && each.changeSet().id().equals(id))
                .toList();
    }

    /** Returns the entries of a namespace that have versions, in order. */
    public Set<ConfigKey> keys(String namespace) {
        return ConfigKey.within(namespace, byKey).keySet();
    }

    /** Returns those of the {@link #keys} with a version that is dated after a time. It only compares the times. */
    public List<ConfigKey> keysChangedAfter(String namespace, long atMillis) {
        List<ConfigKey> keys = new ArrayList<>();
        ConfigKey.within(namespace, byKey).forEach((key, own) -> {
            if (own.versions().values().stream().anyMatch(version -> version.atMillis() > atMillis)) {
                keys.add(key);
            }
        });
        return keys;
    }

    /** Returns all versions, by entry and then the oldest first. */
    public Stream<ConfigVersion> all() {
        return byKey.values().stream().flatMap(each -> each.versions().values().stream());
    }

    public HistoryMarks marks() {
        return marks;
    }

    /** Returns the versions without what only their own cluster can vouch for: that none is missing. */
    public ConfigHistory portable() {
        return with(byId.isEmpty() ? HistoryMarks.NONE : HistoryMarks.NONE.using(byId.lastKey()));
    }

    /** Returns whether {@link #trimmed} would drop a version. */
    public boolean exceeds(long beforeMillis, long bytesMax) {
        return hasExpired(beforeMillis) || bytes > bytesMax;
    }

    private boolean hasExpired(long beforeMillis) {
        return !byAge.isEmpty() && byAge.first().value() < beforeMillis;
    }

    /**
     * Adds the version of a change, and drops what exceeds the context's bounds.
     *
     * @param entries the number of entries that exist
     */
    public ConfigHistory recorded(
            ConfigKey key,
            ConfigVersion.Change change,
            ConfigEntry entry,
            @Nullable GrayRule gray,
            @Nullable ChangeSetMark changeSet,
            long atMillis,
            WriteContext context,
            int entries) {
        ConfigHistory history = plus(new ConfigVersion(
                marks.lastId() + 1,
                key,
                change,
                entry,
                context.user(),
                context.address(),
                atMillis,
                context.message(),
                gray,
                changeSet,
                context.action()));
        history = history.with(history.marks.recording(atMillis));
        for (EntryVersions own = history.versionsOf(key);
                history.mustShorten(own, context);
                own = history.versionsOf(key)) {
            history = history.minus(own.oldest().id(), context.rules());
        }
        return history.within(context.bytesMax(), context.rules(), entries, key);
    }

    private boolean mustShorten(EntryVersions own, WriteContext context) {
        return !own.isEmpty()
                && (own.versions().size() > context.versionsMax()
                        || context.rules() == HistoryRules.LEVEL_3
                                && bytes > context.bytesMax()
                                && own.bytes() > context.bytesMax() / PARTS_MIN);
    }

    /** Drops versions from before a time, except the last few of each entry, and then what exceeds a size. */
    public ConfigHistory trimmed(long beforeMillis, long bytesMax, HistoryRules rules, int entries) {
        ConfigHistory history = this;
        for (int i = 0; i < EXPIRED_MAX && history.hasExpired(beforeMillis); i++) {
            history = history.minus(history.byAge.first().versionId(), rules);
        }
        return history.within(bytesMax, rules, entries, null);
    }

    /** Drops all versions of an entry. That command carries no rules, so the oldest apply. */
    public ConfigHistory without(ConfigKey key) {
        ConfigHistory history = this;
        for (long id : versionsOf(key).versions().keySet()) {
            history = history.minus(id, HistoryRules.LEVEL_3);
        }
        return history;
    }

    private ConfigHistory within(long bytesMax, HistoryRules rules, int entries, @Nullable ConfigKey changed) {
        ConfigHistory history = this;
        if (rules == HistoryRules.LEVEL_5 && bytes > bytesMax && olderShares == null) {
            history = new ConfigHistory(
                    byKey, byId, byAge, bySize, shares, HistoryShares.of(rules, byKey.values()), bytes, marks);
        }
        while (history.bytes > bytesMax && history.size() > 0) {
            history = history.minus(history.nextToEvict(bytesMax, rules, entries, changed), rules);
        }
        return history;
    }

    private long nextToEvict(long bytesMax, HistoryRules rules, int entries, @Nullable ConfigKey changed) {
        EntryVersions own = changed == null ? EntryVersions.NONE : versionsOf(changed);
        return switch (rules) {
            case LEVEL_3 -> nextToEvictFromPool(bytesMax / Math.max(PARTS_MIN, entries));
            case LEVEL_5 -> Objects.requireNonNull(olderShares).nextToEvict(rules, own, bytesMax, bytes - bytesMax);
            case LEVEL_12, LEVEL_13 -> shares.nextToEvict(rules, own, bytesMax, bytes - bytesMax);
        };
    }

    /** Entries with more than an equal part lose versions first, down to their newest version; then the oldest of all. */
    private long nextToEvictFromPool(long part) {
        return !bySize.isEmpty() && -bySize.first().value() > part
                ? bySize.first().versionId()
                : byId.firstKey();
    }

    /** Adds a version with an unused id, whatever the bounds. */
    public ConfigHistory plus(ConfigVersion version) {
        EntryVersions before = versionsOf(version.key());
        EntryVersions after = before.plus(version);
        return with(version.key(), before, after, byId.plus(version.id(), version), marks.using(version.id()));
    }

    private ConfigHistory minus(long id, HistoryRules rules) {
        ConfigVersion version = Objects.requireNonNull(byId.get(id));
        EntryVersions before = versionsOf(version.key());
        EntryVersions after = before.minus(version);
        // A rewind does without the versions of definitions, so it need not know that one is gone.
        boolean unmarked = before.kind(rules) == EntryVersions.Kind.DEFINITION;
        return with(version.key(), before, after, byId.minus(id), unmarked ? marks : marks.forgetting(version));
    }

    public ConfigHistory with(HistoryMarks newMarks) {
        return new ConfigHistory(byKey, byId, byAge, bySize, shares, olderShares, bytes, newMarks);
    }

    private ConfigHistory with(
            ConfigKey key,
            EntryVersions before,
            EntryVersions after,
            TreePMap<Long, ConfigVersion> newById,
            HistoryMarks newMarks) {
        return new ConfigHistory(
                after.isEmpty() ? byKey.minus(key) : byKey.plus(key, after),
                newById,
                Rank.moved(byAge, before.byAge(), after.byAge()),
                Rank.moved(bySize, before.bySize(), after.bySize()),
                shares.replacing(before, after),
                olderShares == null ? null : olderShares.replacing(before, after),
                bytes + after.bytes() - before.bytes(),
                newMarks);
    }

    private EntryVersions versionsOf(ConfigKey key) {
        return byKey.getOrDefault(key, EntryVersions.NONE);
    }

    /** All else follows from the versions and the marks. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigHistory history && byId.equals(history.byId) && marks.equals(history.marks);
    }

    @Override
    public int hashCode() {
        return Objects.hash(byId, marks);
    }

    @Override
    public String toString() {
        return "ConfigHistory[" + byId.values() + ", " + marks + "]";
    }
}
