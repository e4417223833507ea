package io.registry.server.core.persistent;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The earlier versions of all configuration entries, as an immutable value. Adding or dropping a version takes
 * logarithmic time. An entry always loses its oldest version first, so those that it keeps have no gap.
 *
 * <p>Which versions are dropped, and so their {@linkplain StateBytes#version size}, is part of what a stored command
 * means. Other rules need other commands.
 */
public final class ConfigHistory {

    /** So many versions of an entry stay at any age. */
    static final int AGELESS = 3;

    /** One command drops at most so many versions for their age, so that it does not hold up others. */
    private static final int EXPIRED_MAX = 10_000;

    /** When space is short, no entry keeps more than this part of it. */
    private static final int SHARES_MIN = 4;

    public static final ConfigHistory EMPTY = new ConfigHistory(
            TreePMap.empty(), TreePMap.empty(), TreePSet.empty(), TreePSet.empty(), 0, HistoryMarks.NONE);

    /** The versions of one entry by id. */
    private record Trail(TreePMap<Long, ConfigVersion> versions, long bytes) {
        static final Trail NONE = new Trail(TreePMap.empty(), 0);

        ConfigVersion oldest() {
            return versions.firstEntry().getValue();
        }

        @Nullable
        Rank byAge() {
            return versions.size() > AGELESS ? new Rank(oldest().atMillis(), oldest().id()) : null;
        }

        @Nullable
        Rank bySize() {
            return versions.size() > 1 ? new Rank(-bytes, oldest().id()) : null;
        }
    }

    /** The place of an entry's oldest version in a queue. */
    private record Rank(long value, long versionId) implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            return value != other.value ? Long.compare(value, other.value) : Long.compare(versionId, other.versionId);
        }
    }

    private final TreePMap<ConfigKey, Trail> trails;
    private final TreePMap<Long, ConfigVersion> byId;

    /** The entries that can lose a version for its age, the oldest first. */
    private final TreePSet<Rank> byAge;

    /** The entries with several versions, the largest first. */
    private final TreePSet<Rank> bySize;

    private final long bytes;
    private final HistoryMarks marks;

    private ConfigHistory(
            TreePMap<ConfigKey, Trail> trails,
            TreePMap<Long, ConfigVersion> byId,
            TreePSet<Rank> byAge,
            TreePSet<Rank> bySize,
            long bytes,
            HistoryMarks marks) {
        this.trails = trails;
        this.byId = byId;
        this.byAge = byAge;
        this.bySize = bySize;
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

    /** Returns the versions of an entry, the newest first. */
    public List<ConfigVersion> versions(ConfigKey key) {
        return List.copyOf(trail(key).versions().descendingMap().values());
    }

    public @Nullable ConfigVersion newest(ConfigKey key) {
        Trail trail = trails.get(key);
        return trail == null ? null : trail.versions().lastEntry().getValue();
    }

    /** Returns the entries of a namespace that have versions, in order. */
    public Set<ConfigKey> keys(String namespace) {
        return ConfigKey.within(namespace, trails).keySet();
    }

    Set<ConfigKey> keys() {
        return trails.keySet();
    }

    HistoryMarks marks() {
        return marks;
    }

    /** Returns the versions without what only their own cluster can vouch for: that none is missing. */
    ConfigHistory portable() {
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
     * Adds the version of a change, and drops what exceeds the stamp's bounds.
     *
     * @param entries the number of entries that exist
     */
    ConfigHistory recorded(
            ConfigKey key, ConfigVersion.Change change, ConfigEntry entry, long atMillis, Stamp stamp, int entries) {
        ConfigHistory history = plus(
                new ConfigVersion(marks.lastId() + 1, key, change, entry, stamp.user(), stamp.address(), atMillis));
        history = history.with(history.marks.recording(atMillis));
        for (Trail own = history.trail(key); history.mustShorten(own, stamp); own = history.trail(key)) {
            history = history.minus(own.oldest());
        }
        return history.within(stamp.bytesMax(), entries);
    }

    private boolean mustShorten(Trail own, Stamp stamp) {
        return !own.versions().isEmpty()
                && (own.versions().size() > stamp.versionsMax()
                        || bytes > stamp.bytesMax() && own.bytes() > stamp.bytesMax() / SHARES_MIN);
    }

    /** Drops versions from before a time, except the last {@link #AGELESS} of each entry, and then what exceeds a size. */
    ConfigHistory trimmed(long beforeMillis, long bytesMax, int entries) {
        ConfigHistory history = this;
        for (int i = 0; i < EXPIRED_MAX && history.hasExpired(beforeMillis); i++) {
            history = history.minus(history.first(history.byAge));
        }
        return history.within(bytesMax, entries);
    }

    /** Entries with more than an equal share give way first, down to their newest version; then the oldest of all. */
    private ConfigHistory within(long bytesMax, int entries) {
        long share = bytesMax / Math.max(SHARES_MIN, entries);
        ConfigHistory history = this;
        while (history.bytes > bytesMax && history.size() > 0) {
            boolean unfair =
                    !history.bySize.isEmpty() && -history.bySize.first().value() > share;
            history = history.minus(
                    unfair
                            ? history.first(history.bySize)
                            : history.byId.firstEntry().getValue());
        }
        return history;
    }

    private ConfigVersion first(TreePSet<Rank> queue) {
        return Objects.requireNonNull(byId.get(queue.first().versionId()));
    }

    /** Adds a version with an unused id, whatever the bounds. */
    ConfigHistory plus(ConfigVersion version) {
        Trail before = trail(version.key());
        Trail after =
                new Trail(before.versions().plus(version.id(), version), before.bytes() + StateBytes.version(version));
        return with(version.key(), before, after, byId.plus(version.id(), version), marks.using(version.id()));
    }

    private ConfigHistory minus(ConfigVersion version) {
        Trail before = trail(version.key());
        Trail after = new Trail(before.versions().minus(version.id()), before.bytes() - StateBytes.version(version));
        return with(version.key(), before, after, byId.minus(version.id()), marks.forgetting(version));
    }

    ConfigHistory with(HistoryMarks newMarks) {
        return new ConfigHistory(trails, byId, byAge, bySize, bytes, newMarks);
    }

    private ConfigHistory with(
            ConfigKey key, Trail before, Trail after, TreePMap<Long, ConfigVersion> newById, HistoryMarks newMarks) {
        return new ConfigHistory(
                after.versions().isEmpty() ? trails.minus(key) : trails.plus(key, after),
                newById,
                moved(byAge, before.byAge(), after.byAge()),
                moved(bySize, before.bySize(), after.bySize()),
                bytes + after.bytes() - before.bytes(),
                newMarks);
    }

    private static TreePSet<Rank> moved(TreePSet<Rank> queue, @Nullable Rank from, @Nullable Rank to) {
        if (Objects.equals(from, to)) {
            return queue;
        }
        TreePSet<Rank> without = from == null ? queue : queue.minus(from);
        return to == null ? without : without.plus(to);
    }

    private Trail trail(ConfigKey key) {
        return trails.getOrDefault(key, Trail.NONE);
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
