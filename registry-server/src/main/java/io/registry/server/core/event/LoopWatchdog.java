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
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration ASKS_EVERY = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(LoopWatchdog.class);

    private static final class Question {

        final long askedMillis;
        volatile boolean answered;
        volatile boolean said;

        Question(long askedMillis) {
            this.askedMillis = askedMillis;
        }
    }

    private final RegistryLoop loop;
    private final DistroClock clock;
    private volatile Question last;

    public LoopWatchdog(RegistryLoop loop, DistroClock clock) {
        this.loop = loop;
        this.clock = clock;
        this.last = new Question(clock.monotonicMillis() - ASKS_EVERY.toMillis());
        last.answered = true;
    }

    /**
     * Returns whether the last probe has timed out. Poll this method: one call posts the probe, a later one checks it.
     */
    public boolean isStuck() {
        Question question = last;
        long agoMillis = clock.monotonicMillis() - question.askedMillis;
        if (question.answered) {
            if (agoMillis >= ASKS_EVERY.toMillis()) {
                ask();
            }
            return false;
        }
        if (agoMillis < PATIENCE.toMillis()) {
            return false;
        }
        if (!question.said) {
            question.said = true;
            LOG.error(
                    "a turn of the loop does not end: clients are sent away until it does: millis={} at={}",
                    agoMillis,
                    loop.whereItIs());
        }
        return true;
    }

    private void ask() {
        Question next = new Question(clock.monotonicMillis());
        last = next;
        loop.post(() -> next.answered = true);
    }
}
