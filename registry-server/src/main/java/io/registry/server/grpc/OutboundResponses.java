package io.registry.server.grpc;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The answers of one connection, whose client may ask for much and read nothing. gRPC copies what it is given and keeps it
 * until the client takes it, so it is given only so much at a time, of this connection and of all. The rest waits here, where
 * answers about the same share their bytes.
 *
 * <p><b>Threading</b>: any thread; answers are written outside the lock.
 */
final class OutboundResponses {

    /** What gRPC is given at a time, in bytes; an answer that is alone leaves however long it is. */
    private static final int GIVEN_MAX = 1 << 20;

    private final OutboundBudget budget;
    private final Runnable onRoom = this::giveMore;
    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<Leaving> waiting = new ArrayDeque<>();
    private long given;
    private long taken;

    /** As {@link #taken} was at the last look; below 0 before the first. */
    private long takenBefore = -1;

    private long lookedNanos;

    OutboundResponses(OutboundBudget budget) {
        this.budget = budget;
    }

    /** Looks at the answers and returns for how long, by such looks, the client has taken none of those that were written. */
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

    /** Returns the place of a call's answer. */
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

    /** The answer of one call. */
    final class Leaving {

        private int bytes;
        private Runnable write = () -> {};
        private boolean isGiven;
        private boolean over;

        /** Has the answer written when it is its turn; never where the call is over before. */
        void send(int size, Runnable writing) {
            // So that a sign of life does not wait for a long list.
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

        /** Takes note that the client has taken the answer, or wants none any more. */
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
