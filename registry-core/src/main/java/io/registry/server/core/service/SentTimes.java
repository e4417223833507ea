package io.registry.server.core.service;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Assigns {@code lastRefTime} to the responses and pushes of one service. Clients discard a list unless its time is
 * later than the previous one. A new revision therefore always gets a later time, even within one millisecond, and a
 * late message with an old revision gets an earlier time.
 *
 * <p><b>Threading</b>: any thread.
 */
final class SentTimes {

    private record Sent(long revision, long firstMillis, long lastMillis) {}

    private final AtomicReference<@Nullable Sent> last = new AtomicReference<>();

    /** Returns the latest time that a message has got, or 0. */
    long latest() {
        Sent sent = last.get();
        return sent == null ? 0 : sent.lastMillis;
    }

    /** Returns the time for a message with this revision; {@code nowMillis} comes from {@link ReferenceTime}. */
    long of(long revision, long nowMillis) {
        while (true) {
            Sent sent = last.get();
            Sent next;
            if (sent == null) {
                next = new Sent(revision, nowMillis, nowMillis);
            } else if (revision < sent.revision) {
                return sent.firstMillis - 1;
            } else if (revision > sent.revision) {
                long first = Math.max(nowMillis, sent.lastMillis + 1);
                next = new Sent(revision, first, first);
            } else if (nowMillis <= sent.lastMillis) {
                return sent.lastMillis;
            } else {
                next = new Sent(revision, sent.firstMillis, nowMillis);
            }
            if (last.compareAndSet(sent, next)) {
                return next.lastMillis;
            }
        }
    }
}
