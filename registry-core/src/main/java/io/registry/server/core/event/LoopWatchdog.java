package io.registry.server.core.event;

import io.registry.distro.port.DistroClock;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a stuck loop by posting a probe and checking that it runs.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class LoopWatchdog {

    /** Allows for a long GC pause or a slow disk. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(LoopWatchdog.class);

    private static final class Probe {

        final long postedMillis;
        volatile boolean ran;
        volatile boolean logged;

        Probe(long postedMillis) {
            this.postedMillis = postedMillis;
        }
    }

    private final RegistryLoop loop;
    private final DistroClock clock;
    private volatile Probe last;

    public LoopWatchdog(RegistryLoop loop, DistroClock clock) {
        this.loop = loop;
        this.clock = clock;
        this.last = new Probe(clock.monotonicMillis() - PROBE_INTERVAL.toMillis());
        last.ran = true;
    }

    /**
     * Returns whether the last probe has timed out. Poll this method: one call posts the probe, a later one checks it.
     */
    public boolean isStuck() {
        Probe probe = last;
        long agoMillis = clock.monotonicMillis() - probe.postedMillis;
        if (probe.ran) {
            if (agoMillis >= PROBE_INTERVAL.toMillis()) {
                postProbe();
            }
            return false;
        }
        if (agoMillis < TIMEOUT.toMillis()) {
            return false;
        }
        if (!probe.logged) {
            probe.logged = true;
            LOG.error(
                    "event loop is stuck, rejecting clients until it resumes: millis={} at={}",
                    agoMillis,
                    loop.runnerStack());
        }
        return true;
    }

    private void postProbe() {
        Probe next = new Probe(clock.monotonicMillis());
        last = next;
        loop.post(() -> next.ran = true);
    }
}
