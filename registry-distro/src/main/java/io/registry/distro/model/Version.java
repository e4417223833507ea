package io.registry.distro.model;

import java.util.Comparator;

/**
 * Orders the writes to one record. The greater version wins.
 *
 * <p>Components are compared in declaration order. So a content write outranks a renewal, and both outrank a timeout: a
 * node that misses a client's heartbeats cannot override one that receives them.
 *
 * @param contentTime the {@link HybridClock} time of the last registration or deregistration, or 0
 * @param renewedTime the time of the last content write or renewal
 * @param timeouts the number of writes caused by timeouts since then
 * @param writerIncarnation breaks ties, because a restarted node may repeat earlier times
 */
public record Version(long contentTime, long renewedTime, int timeouts, NodeId writer, long writerIncarnation)
        implements Comparable<Version> {

    private static final Comparator<Version> ORDER = Comparator.comparingLong(Version::contentTime)
            .thenComparingLong(Version::renewedTime)
            .thenComparingInt(Version::timeouts)
            .thenComparing(Version::writer)
            .thenComparingLong(Version::writerIncarnation);

    public Version {
        if (contentTime < 0 || renewedTime < 0 || timeouts < 0) {
            throw new IllegalArgumentException("version: contentTime=" + contentTime + " renewedTime=" + renewedTime
                    + " timeouts=" + timeouts + " (expected: none below 0)");
        }
    }

    public long latest() {
        return Math.max(contentTime, renewedTime);
    }

    public boolean isAfter(Version other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Version other) {
        return ORDER.compare(this, other);
    }
}
