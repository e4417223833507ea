package io.registry.server.notify;

import java.time.Duration;

/** Decides when a target may be called next. Times are monotonic milliseconds. */
final class Pace {

    /** Within the limits of all providers, even if every member of a cluster without a majority sends. */
    private static final long CHAT_INTERVAL = 30_000;

    /** A chat message waits until nothing has been added for this long, so that a flood becomes one message. */
    private static final long GATHER_QUIET = 2_000;

    private static final long GATHER_MAX = 15_000;
    private static final long RETRY_FIRST = 5_000;
    private static final long RETRY_MAX = 600_000;

    /** Keeps a wrong header from silencing a target for good. */
    private static final long RETRY_AFTER_MAX = 3_600_000;

    private final boolean chat;
    private long notBefore = Long.MIN_VALUE;
    private long retry = RETRY_FIRST;
    private int gathered;
    private long gatheringSince;
    private long lastAdded;

    Pace(Format format) {
        this.chat = format.isChat();
    }

    boolean isPausing(long now) {
        return now < notBefore;
    }

    /** Notes the size of the waiting message, and returns whether it should go now. */
    boolean hasGathered(int size, long now) {
        if (gathered == 0) {
            gatheringSince = now;
        }
        if (size != gathered) {
            gathered = size;
            lastAdded = now;
        }
        return !chat || now - lastAdded >= GATHER_QUIET || now - gatheringSince >= GATHER_MAX;
    }

    void succeeded(long now) {
        idle();
        notBefore = chat ? now + CHAT_INTERVAL : now;
    }

    void failed(Duration retryAfter, long now) {
        notBefore = now + Math.max(retry, Math.min(retryAfter.toMillis(), RETRY_AFTER_MAX));
        retry = Math.min(2 * retry, RETRY_MAX);
    }

    /** Notes that nothing is waiting. A pause that has begun still holds. */
    void idle() {
        gathered = 0;
        retry = RETRY_FIRST;
    }
}
