package io.registry.server.core.service;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The times that were written into what was said of one service. Clients drop a list whose time is not above that of the one
 * before, so the first word of a revision is later than the last one of the revision before, though both may be said within
 * one millisecond; and who still says the older one says so.
 *
 * <p><b>Threading</b>: from any thread.
 */
final class SentTimes {

    private record Said(long revision, long firstMillis, long lastMillis) {}

    private final AtomicReference<@Nullable Said> last = new AtomicReference<>();

    /**
     * Returns the time for a word about a revision.
     *
     * @param nowMillis the time that it is for the node
     */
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
