package io.registry.server.core.model.config;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The versions of one configuration entry by id, and their {@linkplain ConfigBytes#version size}. */
record EntryVersions(TreePMap<Long, ConfigVersion> versions, long bytes) {

    static final EntryVersions NONE = new EntryVersions(TreePMap.empty(), 0);

    /** So many versions of an entry stay at any age. */
    private static final int AGELESS = 3;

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
        return new EntryVersions(versions.plus(version.id(), version), bytes + ConfigBytes.version(version));
    }

    EntryVersions minus(ConfigVersion version) {
        return new EntryVersions(versions.minus(version.id()), bytes - ConfigBytes.version(version));
    }

    boolean isEmpty() {
        return versions.isEmpty();
    }

    ConfigVersion oldest() {
        return versions.firstEntry().getValue();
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
