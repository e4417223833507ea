package io.registry.distro.model;

import java.util.Comparator;

/**
 * The place of a write in the order of all writes to one record. Of two records the one with the greater stamp is kept;
 * nothing else decides.
 *
 * <p>Compared by component, in the order of declaration. So news of what is so beats news that it lives, and both beat
 * the absence of news: a node that has not heard a client can never outvote one that has.
 *
 * @param contentTime hybrid time (see {@link HybridClock}) at which somebody last said what is so; 0 where nobody ever did
 * @param renewedTime hybrid time at which somebody last said what is so, or that it lives
 * @param timeouts how many times since then it was changed for want of evidence
 * @param writer the node that wrote it
 * @param writerIncarnation the incarnation of that node; a restarted node may repeat the times of its earlier life
 */
public record Version(long contentTime, long renewedTime, int timeouts, NodeId writer, long writerIncarnation)
        implements Comparable<Version> {

    private static final Comparator<Version> ORDER = Comparator.comparingLong(Version::contentTime)
            .thenComparingLong(Version::renewedTime)
            .thenComparingInt(Version::timeouts)
            .thenComparing(Version::writer)
            .thenComparingLong(Version::writerIncarnation);

    /** Refuses negative times and counts. */
    public Version {
        if (contentTime < 0 || renewedTime < 0 || timeouts < 0) {
            throw new IllegalArgumentException("stamp: told=" + contentTime + " heard=" + renewedTime + " lapse="
                    + timeouts + " (expected: none below 0)");
        }
    }

    /** Returns the later of the two times. */
    public long latest() {
        return Math.max(contentTime, renewedTime);
    }

    /** Returns whether this stamp is greater than the other. */
    public boolean isAfter(Version other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Version other) {
        return ORDER.compare(this, other);
    }
}
