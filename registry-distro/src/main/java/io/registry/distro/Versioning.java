package io.registry.distro;

import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.HybridClock;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns versions to local writes and validates received ones.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Versioning {

    private static final Logger log = LoggerFactory.getLogger(Versioning.class);

    /** Far more timeouts than any client has. Larger counts are corrupt and could overflow. */
    private static final int TIMEOUTS_MAX = 1 << 30;

    private final NodeId self;
    private final long incarnation;
    private final HybridClock clock;
    private final Duration driftAlarm;
    private boolean drifting;

    Versioning(NodeId self, long incarnation, HybridClock clock, Duration driftAlarm) {
        this.self = self;
        this.incarnation = incarnation;
        this.clock = clock;
        this.driftAlarm = driftAlarm;
    }

    /** A content write advances both times. */
    Version contentWrite(@Nullable DistroRecord<?> known) {
        long now = clock.next(floor(known));
        return new Version(now, now, 0, self, incarnation);
    }

    /** A renewal keeps the content time. */
    Version renewal(@Nullable DistroRecord<?> known) {
        long contentTime = known == null ? 0 : known.version().contentTime();
        return new Version(contentTime, clock.next(floor(known)), 0, self, incarnation);
    }

    /** A timeout keeps both times. */
    Version timeout(DistroRecord<?> known) {
        Version version = known.version();
        return new Version(version.contentTime(), version.renewedTime(), version.timeouts() + 1, self, incarnation);
    }

    /**
     * Advances the clock to a received version. Returns false, to reject the record, only for an impossible version.
     */
    boolean accept(DistroRecord<?> record) {
        Version version = record.version();
        if (!clock.isPlausible(version.latest()) || version.timeouts() > TIMEOUTS_MAX) {
            log.warn("rejected record with an impossible version: client={} version={}", record.client(), version);
            return false;
        }
        clock.seen(version.latest());
        noteDrift(version.writer());
        return true;
    }

    /** Returns a time after all earlier writes and before all later ones. */
    long fresh() {
        return clock.next(0);
    }

    /** Reads the hybrid clock for a digest, without allocating a time. */
    long now() {
        return clock.now();
    }

    /** Advances the clock to a peer's hybrid time, unless that time is impossible. */
    void observeClock(NodeId node, long hybrid) {
        if (clock.isPlausible(hybrid)) {
            clock.seen(hybrid);
            noteDrift(node);
        }
    }

    long millis() {
        return clock.millis();
    }

    long driftMillis() {
        return clock.driftMillis();
    }

    private void noteDrift(NodeId writer) {
        long aheadMillis = clock.driftMillis();
        boolean driftsNow = aheadMillis > driftAlarm.toMillis();
        if (driftsNow && !drifting) {
            log.warn("clock drift detected, check the members' clocks: aheadMillis={} by={}", aheadMillis, writer);
        } else if (!driftsNow && drifting) {
            log.info("clocks agree again: aheadMillis={}", aheadMillis);
        }
        drifting = driftsNow;
    }

    private static long floor(@Nullable DistroRecord<?> known) {
        return known == null ? 0 : known.version().latest();
    }
}
