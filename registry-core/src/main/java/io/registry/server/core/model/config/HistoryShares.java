package io.registry.server.core.model.config;

import io.registry.server.core.model.config.EntryVersions.Kind;
import io.registry.server.core.model.config.EntryVersions.Rank;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Chooses the version to evict from a full history, from {@link HistoryRules#LEVEL_5} on. A <i>share</i> is the versions of one
 * {@link Kind} of entries in one namespace. A <i>pool</i> is all shares of one kind.
 *
 * <ol>
 *   <li>If a pool exceeds its {@linkplain #allowance allowance}, the version comes from that pool. Otherwise it comes from the
 *       pool that has the largest share.
 *   <li>In that pool, it comes from the largest share. So a busy namespace evicts its own versions.
 * </ol>
 *
 * <p>After an accident, the largest share of deleted entries is the one that people need. So from {@link HistoryRules#LEVEL_13}
 * on, such a share counts as the largest only above an eighth of the history. If none is that large, the pool loses a version
 * only while it exceeds its allowance, and then its {@linkplain Pool#oldestOutsideSmallShares oldest}.
 *
 * <p>For example, take a full history of 80 MB. Forty previews have left 1 MB of deleted entries each, which is the allowance
 * of that pool. Now entries with 5 MB of versions are deleted in "prod", so the pool exceeds it. Level 12 evicts from "prod",
 * because 5 MB is the largest share. Level 13 evicts from the first previews, because 5 MB is less than an eighth. If a
 * pipeline then keeps deleting entries in "dev", it displaces further previews until it has 10 MB, and then only its own.
 *
 * <p>The allowance is a sixteenth of the history for Dubbo's definitions, a sixteenth for its mappings and revisions,
 * and half for other deleted entries. They are evicted in that order. Entries that were never changed have a share of
 * their own, so that a large import displaces no edits.
 *
 * <p>A deleted entry stays at least until it and later deletions take a quarter of the history, or an eighth in its own
 * namespace. Another namespace counts toward that quarter with at most an eighth, however much it deletes. A namespace
 * also keeps its deleted entries while they take less than a quarter of the average of the namespaces that have any.
 *
 * <p>The version of a new change stays, unless it is too large for the share of its namespace.
 *
 * @param sortedBy the rules that give each entry its kind; levels 12 and 13 give the same
 * @param pools none is empty
 */
record HistoryShares(HistoryRules sortedBy, TreePMap<Kind, Pool> pools) {

    /** An entry is large for its share if it has more than one of so many parts. */
    private static final int PARTS_MIN = 4;

    /**
     * The shares of one kind, by namespace.
     *
     * @param byMagnitude the oldest version of each share, ranked by the share's size, rounded down to a power of two
     */
    record Pool(
            long bytes,
            TreePMap<String, Share> shares,
            TreePMap<Rank, String> largestFirst,
            TreePSet<Rank> byMagnitude) {
        static final Pool NONE = new Pool(0, TreePMap.empty(), TreePMap.empty(), TreePSet.empty());

        Pool plus(EntryVersions entry) {
            String namespace = entry.oldest().key().namespace();
            return with(namespace, share(namespace).plus(entry));
        }

        Pool minus(EntryVersions entry) {
            String namespace = entry.oldest().key().namespace();
            return with(namespace, share(namespace).minus(entry));
        }

        Share share(String namespace) {
            return shares.getOrDefault(namespace, Share.NONE);
        }

        String largestNamespace() {
            return largestFirst.firstEntry().getValue();
        }

        /**
         * Returns the id of the oldest version, but spares the namespaces that have deleted little. The limit is half the mean
         * share, rounded down to a power of two. That takes one lookup for each power, however many namespaces there are.
         */
        long oldestOutsideSmallShares() {
            long oldest = Long.MAX_VALUE;
            Rank first = byMagnitude.ceiling(new Rank(Long.highestOneBit(bytes / shares.size() / 2), 0));
            while (first != null) {
                oldest = Math.min(oldest, first.versionId());
                first = byMagnitude.ceiling(new Rank(first.value() + 1, 0));
            }
            return oldest;
        }

        private Pool with(String namespace, Share share) {
            Share before = share(namespace);
            long sum = bytes + share.bytes() - before.bytes();
            TreePMap<Rank, String> others =
                    before.oldest().isEmpty() ? largestFirst : largestFirst.minus(before.rank());
            TreePSet<Rank> magnitudes = Rank.moved(byMagnitude, before.magnitude(), share.magnitude());
            return share.oldest().isEmpty()
                    ? new Pool(sum, shares.minus(namespace), others, magnitudes)
                    : new Pool(sum, shares.plus(namespace, share), others.plus(share.rank(), namespace), magnitudes);
        }
    }

    /**
     * The entries of one share.
     *
     * @param oldest the id of each entry's oldest version
     * @param bySize the entries with several versions, the largest first
     */
    record Share(long bytes, TreePSet<Long> oldest, TreePSet<Rank> bySize) {
        static final Share NONE = new Share(0, TreePSet.empty(), TreePSet.empty());

        Share plus(EntryVersions entry) {
            return new Share(
                    bytes + entry.bytes(), oldest.plus(entry.oldest().id()), Rank.moved(bySize, null, entry.bySize()));
        }

        Share minus(EntryVersions entry) {
            return new Share(
                    bytes - entry.bytes(), oldest.minus(entry.oldest().id()), Rank.moved(bySize, entry.bySize(), null));
        }

        Rank rank() {
            return new Rank(-bytes, oldest.first());
        }

        /** Returns null if the share is empty. */
        @Nullable
        Rank magnitude() {
            return oldest.isEmpty() ? null : new Rank(Long.highestOneBit(bytes), oldest.first());
        }

        /** Entries with more than an equal part lose versions first, down to their newest. Then the oldest version goes. */
        long nextToEvict() {
            long part = bytes / Math.max(PARTS_MIN, oldest.size());
            return !bySize.isEmpty() && -bySize.first().value() > part
                    ? bySize.first().versionId()
                    : oldest.first();
        }
    }

    static HistoryShares of(HistoryRules sortedBy, Iterable<EntryVersions> entries) {
        HistoryShares shares = new HistoryShares(sortedBy, TreePMap.empty());
        for (EntryVersions entry : entries) {
            shares = shares.plus(entry);
        }
        return shares;
    }

    /** Accounts for a change of one entry's versions. */
    HistoryShares replacing(EntryVersions before, EntryVersions after) {
        HistoryShares without = before.isEmpty() ? this : minus(before);
        return after.isEmpty() ? without : without.plus(after);
    }

    private HistoryShares plus(EntryVersions entry) {
        Kind kind = entry.kind(sortedBy);
        return new HistoryShares(
                sortedBy, pools.plus(kind, pools.getOrDefault(kind, Pool.NONE).plus(entry)));
    }

    private HistoryShares minus(EntryVersions entry) {
        Kind kind = entry.kind(sortedBy);
        Pool rest = pool(kind).minus(entry);
        return new HistoryShares(sortedBy, rest.shares().isEmpty() ? pools.minus(kind) : pools.plus(kind, rest));
    }

    private Pool pool(Kind kind) {
        return Objects.requireNonNull(pools.get(kind));
    }

    /**
     * Returns the id of the version to evict.
     *
     * @param changed the versions of the entry that has just changed; may be empty
     * @param excess the bytes by which the history is beyond {@code bytesMax}
     */
    long nextToEvict(HistoryRules rules, EntryVersions changed, long bytesMax, long excess) {
        Kind kind = kindToEvict(rules, bytesMax);
        Pool pool = pool(kind);
        long unprotected = unprotectedBytes(kind, rules, bytesMax);
        if (unprotected <= 0) {
            return pool.oldestOutsideSmallShares();
        }
        String namespace = pool.largestNamespace();
        Share share = pool.share(namespace);
        boolean changedHere = !changed.isEmpty()
                && changed.kind(sortedBy) == kind
                && changed.oldest().key().namespace().equals(namespace);
        return changedHere && evictsItself(changed, share, Math.min(excess, unprotected), rules)
                ? changed.oldest().id()
                : share.nextToEvict();
    }

    private Kind kindToEvict(HistoryRules rules, long bytesMax) {
        for (Map.Entry<Kind, Pool> each : pools.entrySet()) {
            if (each.getValue().bytes() > allowance(each.getKey(), bytesMax)) {
                return each.getKey();
            }
        }
        // Deleted entries take at most half here, so there is a pool of another kind.
        return pools.keySet().stream()
                .filter(kind -> unprotectedBytes(kind, rules, bytesMax) > 0)
                .min(Comparator.comparing(kind -> pool(kind).largestFirst().firstKey()))
                .orElseThrow();
    }

    /**
     * Generated and deleted entries grow without end, and in any number of namespaces, so their pools are bounded. A deleted
     * text may be the only copy, while Dubbo can write its entries again.
     */
    private static long allowance(Kind kind, long bytesMax) {
        return switch (kind) {
            case DEFINITION, DISCOVERY -> bytesMax / 16;
            case DELETED -> bytesMax / 2;
            case CREATED, CHANGED -> Long.MAX_VALUE;
        };
    }

    /** Returns how many bytes the largest share of a kind can lose for being the largest; none if this is not positive. */
    private long unprotectedBytes(Kind kind, HistoryRules rules, long bytesMax) {
        long largest = -pool(kind).largestFirst().firstKey().value();
        return kind == Kind.DELETED && rules.isAtLeast(HistoryRules.LEVEL_13) ? largest - bytesMax / 8 : largest;
    }

    /**
     * A changed entry that is large for its share loses its own versions. From level 12 on, it keeps the one that takes the
     * change back, if the rest of the share can free the bytes that are needed.
     */
    private static boolean evictsItself(EntryVersions changed, Share share, long needed, HistoryRules rules) {
        boolean spared = rules.isAtLeast(HistoryRules.LEVEL_12)
                && changed.versions().size() == 1
                && share.bytes() - changed.bytes() >= needed;
        return !spared && changed.bytes() > share.bytes() / PARTS_MIN;
    }
}
