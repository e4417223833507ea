package io.registry.server.core.command;

import io.registry.distro.DistroProtocol;
import io.registry.distro.port.DistroClock;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates the heap that other members have admitted, and whose copies have yet to arrive. Copies are never refused, so
 * members that each filled the same free room would end together.
 *
 * <p>No member knows that figure. Each assumes that every other has as much on its way as it has itself. Of three members,
 * each thus takes a third of the free room before it waits for the others to acknowledge that.
 *
 * <p>While a member copies hundreds of megabytes of one client's instances to the others, its other registrations reach
 * them seconds late.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class CopiesOnTheirWay {

    /** A member that acknowledges nothing must not end all registrations for good. */
    private static final long LAG_MILLIS_MAX = 60_000;

    private record Growth(long millis, long bytes) {}

    private final DistroProtocol<?, ?> distro;
    private final DistroClock clock;

    /** At most one for each millisecond, oldest first. */
    private final Deque<Growth> unacknowledged = new ArrayDeque<>();

    private long sum;

    CopiesOnTheirWay(DistroProtocol<?, ?> distro, DistroClock clock) {
        this.distro = distro;
        this.clock = clock;
    }

    /** Call after a write that has grown the heap by so much. */
    void written(long bytes) {
        if (bytes > 0 && distro.peersUp() > 0) {
            long now = clock.monotonicMillis();
            boolean merges =
                    !unacknowledged.isEmpty() && unacknowledged.getLast().millis() == now;
            unacknowledged.addLast(new Growth(
                    now, bytes + (merges ? unacknowledged.removeLast().bytes() : 0)));
            sum += bytes;
        }
    }

    long bytes() {
        long since = clock.monotonicMillis() - Math.min(distro.lagMillis(), LAG_MILLIS_MAX);
        while (!unacknowledged.isEmpty() && unacknowledged.getFirst().millis() < since) {
            sum -= unacknowledged.removeFirst().bytes();
        }
        return sum * distro.peersUp();
    }
}
