package io.registry.server.core.model.config;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * What a cluster knows of lost configuration, as an immutable value.
 *
 * <p>A server cannot tell a deleted entry from one that it has lost with its disk, and a client that is told of a deletion
 * erases what may be the last copy. Deletions are common and losses are rare, so the loss is what is stored. A cluster
 * <i>recovers</i> from its beginning, from a restore of another cluster's backup, and from a lost majority, until its leader stores the end. Only
 * then can a listener's content mark an entry as lost. At all other times an absent entry is simply absent.
 *
 * @param restoredMillis when the latest of the last two happened; 0 if none has. An older entry has come from the backup
 * @param marks the lost entries. Each stays until somebody publishes or deletes it, or accepts the loss
 * @param settled entries that were written during this recovery, which no listener can mark
 */
public record Losses(
        boolean recovering, long restoredMillis, TreePMap<ConfigKey, Mark> marks, TreePSet<ConfigKey> settled) {

    /** Bounds the marks, and the settled entries. It is part of what a stored command means. */
    public static final int ENTRIES_MAX = 50_000;

    public static final Losses INITIAL = new Losses(true, 0, TreePMap.empty(), TreePSet.empty());

    /**
     * Says that listeners had contents of an entry which this cluster lacks.
     *
     * @param atMillis when the first of them was seen; for an entry from a backup, when that was restored
     * @param md5s of those contents
     */
    public record Mark(long atMillis, TreePSet<String> md5s) {

        /** An entry has a few contents at most: its own, and those of its gray releases. */
        private static final int MD5S_MAX = 8;

        public Mark(long atMillis, String md5) {
            this(atMillis, TreePSet.singleton(md5));
        }

        /** Returns whether {@link #plus} would add this MD5. */
        public boolean takes(String md5) {
            return !md5s.contains(md5) && md5s.size() < MD5S_MAX;
        }

        public Mark plus(Set<String> more) {
            Mark sum = this;
            for (String md5 : more) {
                sum = sum.takes(md5) ? new Mark(atMillis, sum.md5s.plus(md5)) : sum;
            }
            return sum;
        }
    }

    /** Replaces the mark of an entry; null removes it. */
    public Losses with(ConfigKey key, @Nullable Mark mark) {
        return new Losses(recovering, restoredMillis, mark == null ? marks.minus(key) : marks.plus(key, mark), settled);
    }

    /** Notes a write of an entry. A cluster that has written too many for that is in ordinary use, and recovers no more. */
    public Losses settling(ConfigKey key) {
        return settled.size() < ENTRIES_MAX
                ? new Losses(recovering, restoredMillis, marks, settled.plus(key))
                : recovered();
    }

    public Losses recovered() {
        return new Losses(false, restoredMillis, marks, TreePSet.empty());
    }

    public Losses restoredAt(long millis) {
        return new Losses(true, millis, marks, settled);
    }
}
