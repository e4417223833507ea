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

    private record Said(long revision, long firstMillis, long lastMillis) {}

    private final AtomicReference<@Nullable Said> last = new AtomicReference<>();

    /** Returns the time for a message with this revision; {@code nowMillis} comes from {@link ReferenceTime}. */
    long of(long revision, long nowMillis) {
        while (true) {
            Said said = last.get();
            Said next;
            if (said == null) {
                next = new Said(revision, nowMillis, nowMillis);
            } else if (revision < said.revision) {
                return said.firstMillis - 1;
            } else if (revision > said.revision) {
                long first = Math.max(nowMillis, said.lastMillis + 1);
                next = new Said(revision, first, first);
            } else if (nowMillis <= said.lastMillis) {
                return said.lastMillis;
            } else {
                next = new Said(revision, said.firstMillis, nowMillis);
            }
            if (last.compareAndSet(said, next)) {
                return next.lastMillis;
            }
        }
    }
}
