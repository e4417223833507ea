package io.registry.server.core.model.config;

import io.registry.server.core.model.Dubbo;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The versions of one configuration entry by id, and their {@linkplain ConfigBytes#version size}.
 *
 * @param generated the kind of an entry that Dubbo writes, or null; kept so that only its first version matches the name
 */
record EntryVersions(
        TreePMap<Long, ConfigVersion> versions,
        long bytes,
        @Nullable Kind generated) {

    static final EntryVersions NONE = new EntryVersions(TreePMap.empty(), 0, null);

    /** So many versions of an entry stay at any age. */
    private static final int AGELESS = 3;

    /** Entries of different kinds have different {@linkplain HistoryShares shares}. Beyond their allowances, kinds are evicted in this order. */
    enum Kind {
        /** Dubbo's definitions, which each start of a process rewrites. */
        DEFINITION,
        /** Dubbo's mappings and revisions. */
        DISCOVERY,
        DELETED,
        /** The only version is the creation, which repeats the present text. An import adds those by the thousand. */
        CREATED,
        CHANGED
    }

    /** The place of an entry's oldest version in a queue. */
    record Rank(long value, long versionId) implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            return value != other.value ? Long.compare(value, other.value) : Long.compare(versionId, other.versionId);
        }

        /** Null stands for no place in the queue. */
        static TreePSet<Rank> moved(TreePSet<Rank> queue, @Nullable Rank from, @Nullable Rank to) {
            if (Objects.equals(from, to)) {
                return queue;
            }
            TreePSet<Rank> without = from == null ? queue : queue.minus(from);
            return to == null ? without : without.plus(to);
        }
    }

    EntryVersions plus(ConfigVersion version) {
        return new EntryVersions(
                versions.plus(version.id(), version),
                bytes + ConfigBytes.version(version),
                isEmpty() ? generatedKind(version.key()) : generated);
    }

    private static @Nullable Kind generatedKind(ConfigKey key) {
        if (Dubbo.isDefinition(key.group(), key.dataId())) {
            return Kind.DEFINITION;
        }
        return Dubbo.isForDiscovery(key.group(), key.dataId()) ? Kind.DISCOVERY : null;
    }

    EntryVersions minus(ConfigVersion version) {
        return new EntryVersions(versions.minus(version.id()), bytes - ConfigBytes.version(version), generated);
    }

    boolean isEmpty() {
        return versions.isEmpty();
    }

    ConfigVersion oldest() {
        return versions.firstEntry().getValue();
    }

    /** Follows from the name and the versions alone, so a member that has loaded a snapshot finds the same kind. */
    Kind kind(HistoryRules rules) {
        ConfigVersion newest = versions.lastEntry().getValue();
        if (rules.isAtLeast(HistoryRules.LEVEL_12)) {
            if (generated != null) {
                return generated;
            }
            if (newest.change() == ConfigVersion.Change.DELETED && newest.gray() == null) {
                return Kind.DELETED;
            }
        }
        return versions.size() == 1 && newest.change() == ConfigVersion.Change.CREATED ? Kind.CREATED : Kind.CHANGED;
    }

    /** Returns null unless the entry can lose a version for its age. */
    @Nullable
    Rank byAge() {
        return versions.size() > AGELESS ? new Rank(oldest().atMillis(), oldest().id()) : null;
    }

    /** Puts the largest first. Returns null unless the entry has several versions. */
    @Nullable
    Rank bySize() {
        return versions.size() > 1 ? new Rank(-bytes, oldest().id()) : null;
    }
}
