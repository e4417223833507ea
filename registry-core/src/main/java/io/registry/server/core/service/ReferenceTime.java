package io.registry.server.core.service;

import io.registry.distro.port.DistroClock;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The source of {@code lastRefTime} in responses and pushes. Clients silently discard a list with an older time, so
 * this time never goes backwards, even if the wall clock does. It follows the hybrid clock, which is not behind any
 * reachable member, so this also holds for a client that moves here from another member.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class ReferenceTime {

    private final DistroClock clock;
    private final AtomicLong last = new AtomicLong();
    private volatile long aheadMillis;

    public ReferenceTime(DistroClock clock) {
        this.clock = clock;
    }

    /** Returns the time in epoch milliseconds. */
    public long now() {
        long hybrid = clock.wallMillis() + aheadMillis;
        return last.accumulateAndGet(hybrid, Math::max);
    }

    /** Returns the time of an absent service. It may be created within this millisecond, and must then have a later one. */
    long ofAbsent() {
        return now() - 1;
    }

    /** Makes all further times later than the last one of a removed service, which leads if the clock was set back. */
    void pass(long millis) {
        last.accumulateAndGet(millis + 2, Math::max);
    }

    /**
     * Stores the hybrid clock's lead over the wall clock, so the time keeps advancing between messages from a member
     * whose clock is ahead.
     *
     * @param hybridMillis epoch milliseconds
     */
    public void follow(long hybridMillis) {
        aheadMillis = Math.max(0, hybridMillis - clock.wallMillis());
    }
}
