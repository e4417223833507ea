package io.registry.server.grpc;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Applies backpressure to the unary responses of one connection, whose client may request a lot and read nothing.
 *
 * <p>gRPC copies each response and buffers it until the client reads it. Responses above the connection's limit or the
 * {@link OutboundBudget} therefore queue here, where responses for the same service share their bytes.
 *
 * <p><b>Threading</b>: any thread; responses are written outside the lock.
 */
final class OutboundResponses {

    /** Bytes in flight per connection. A single response may exceed this. */
    private static final int GIVEN_MAX = 1 << 20;

    private final OutboundBudget budget;
    private final Runnable onRoom = this::giveMore;
    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<Leaving> waiting = new ArrayDeque<>();
    private long given;
    private long taken;

    /** {@link #taken} at the last sample; negative before the first. */
    private long takenBefore = -1;

    private long lookedNanos;

    OutboundResponses(OutboundBudget budget) {
        this.budget = budget;
    }

    /** Takes a sample and returns how long the client has read none of the responses in flight. */
    long unreadNanos(long nowNanos) {
        lock.lock();
        try {
            if (given == 0 || taken != takenBefore) {
                takenBefore = taken;
                lookedNanos = nowNanos;
            }
            return nowNanos - lookedNanos;
        } finally {
            lock.unlock();
        }
    }

    Leaving begin() {
        return new Leaving();
    }

    private void giveMore() {
        for (Leaving next = next(); next != null; next = next()) {
            next.write.run();
        }
    }

    private @Nullable Leaving next() {
        lock.lock();
        try {
            Leaving first = waiting.peek();
            if (first == null || given > 0 && given + first.bytes > GIVEN_MAX) {
                return null;
            }
            if (budget.hasRoom()) {
                waiting.remove();
                first.isGiven = true;
                given += first.bytes;
                budget.take(first.bytes);
                return first;
            }
        } finally {
            lock.unlock();
        }
        budget.await(onRoom);
        return null;
    }

    /** The response to one call. */
    final class Leaving {

        private int bytes;
        private Runnable write = () -> {};
        private boolean isGiven;
        private boolean over;

        /** Writes the response when the limits allow it, unless the call ends first. */
        void send(int size, Runnable writing) {
            // Small responses skip the queue, so a health check does not wait behind a large list.
            if (size <= OutboundBudget.SHORT_MAX) {
                writing.run();
                return;
            }
            lock.lock();
            try {
                if (over) {
                    return;
                }
                bytes = size;
                write = writing;
                waiting.add(this);
            } finally {
                lock.unlock();
            }
            giveMore();
        }

        /** Releases the response after the call has completed or was cancelled. */
        void over() {
            long released = 0;
            lock.lock();
            try {
                over = true;
                if (isGiven) {
                    isGiven = false;
                    given -= bytes;
                    taken++;
                    released = bytes;
                } else {
                    waiting.remove(this);
                }
            } finally {
                lock.unlock();
            }
            budget.release(released);
            giveMore();
        }
    }
}
