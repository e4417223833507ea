package io.registry.server.core.model.config;

import io.registry.server.core.model.config.EntryVersions.Rank;
import java.util.Comparator;
import java.util.Objects;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Chooses the version that gives way when the history is full, under {@link HistoryRules#LEVEL_5}. It is always one of
 * the largest share, so a share that is no larger than the others loses nothing to them.
 *
 * <p>Each namespace has two shares. One is for entries whose only version is their creation, which repeats the present
 * text; an import adds those by the thousand. The other is for all earlier texts.
 */
record HistoryShares(TreePMap<Owner, Share> shares, TreePMap<Rank, Owner> largestFirst) {

    static final HistoryShares NONE = new HistoryShares(TreePMap.empty(), TreePMap.empty());

    /** When space is short, no entry keeps more than this part of its share. */
    private static final int PARTS_MIN = 4;

    record Owner(String namespace, boolean creations) implements Comparable<Owner> {
        private static final Comparator<Owner> ORDER =
                Comparator.comparing(Owner::namespace).thenComparing(Owner::creations);

        static Owner of(EntryVersions entry) {
            ConfigVersion oldest = entry.oldest();
            return new Owner(
                    oldest.key().namespace(),
                    entry.versions().size() == 1 && oldest.change() == ConfigVersion.Change.CREATED);
        }

        @Override
        public int compareTo(Owner other) {
            return ORDER.compare(this, other);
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
    }

    /** Accounts for a change of one entry's versions. */
    HistoryShares replacing(EntryVersions before, EntryVersions after) {
        HistoryShares without =
                before.isEmpty() ? this : with(Owner.of(before), share(before).minus(before));
        return after.isEmpty()
                ? without
                : without.with(Owner.of(after), without.share(after).plus(after));
    }

    private Share share(EntryVersions entry) {
        return shares.getOrDefault(Owner.of(entry), Share.NONE);
    }

    private HistoryShares with(Owner owner, Share share) {
        Share before = shares.get(owner);
        TreePMap<Rank, Owner> others = before == null ? largestFirst : largestFirst.minus(before.rank());
        return share.oldest().isEmpty()
                ? new HistoryShares(shares.minus(owner), others)
                : new HistoryShares(shares.plus(owner, share), others.plus(share.rank(), owner));
    }

    /**
     * Returns the id of the version to drop. In the largest share, a changed entry that is large pays for itself; then
     * entries with more than an equal part give way, down to their newest version; then the oldest version.
     *
     * @param changed the versions of the entry that has just changed; may be empty
     */
    long nextToDrop(EntryVersions changed) {
        Owner owner = largestFirst.firstEntry().getValue();
        Share share = Objects.requireNonNull(shares.get(owner));
        if (!changed.isEmpty() && Owner.of(changed).equals(owner) && changed.bytes() > share.bytes() / PARTS_MIN) {
            return changed.oldest().id();
        }
        long part = share.bytes() / Math.max(PARTS_MIN, share.oldest().size());
        return !share.bySize().isEmpty() && -share.bySize().first().value() > part
                ? share.bySize().first().versionId()
                : share.oldest().first();
    }
}
