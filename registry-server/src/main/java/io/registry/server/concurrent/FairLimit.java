package io.registry.server.concurrent;

import io.registry.server.net.ip.CallerId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Shares some places among callers. A caller gets one while it has fewer than are free. So one caller gets at most half
 * of them, two get a third each, and a newcomer finds room. Waiting callers take turns, each with its oldest call.
 *
 * <p><b>Threading</b>: thread-safe, and never blocks; the lock guards all mutable fields.
 */
public final class FairLimit {

    private final int places;
    private final int assured;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<CallerId, Share> shares = new HashMap<>();

    /** The shares with waiting calls; the first is served next. */
    private final Set<Share> queue = new LinkedHashSet<>();

    private int taken;
    private boolean granting;

    /** {@code assured} is how many places a caller gets even if none is free. */
    public FairLimit(int places, int assured) {
        this.places = places;
        this.assured = assured;
    }

    /** Takes a place, or queues for one. Either way, call {@link Turn#leave} in the end. */
    public Turn enter(CallerId caller) {
        lock.lock();
        try {
            Share share = shares.computeIfAbsent(caller, Share::new);
            Turn turn = new Turn(share);
            if (queue.contains(share) || !hasRoom(share)) {
                share.waiting.add(turn);
                queue.add(share);
            } else {
                turn.takePlace();
                turn.granted.complete(true);
            }
            return turn;
        } finally {
            lock.unlock();
        }
    }

    private boolean hasRoom(Share share) {
        return share.running < Math.max(assured, places - taken);
    }

    /** Tells each turn outside the lock. One that leaves at once does not recurse, since only one thread is in here. */
    private void grant() {
        for (Turn turn = next(); turn != null; turn = next()) {
            turn.granted.complete(true);
        }
    }

    private @Nullable Turn next() {
        lock.lock();
        try {
            Share share = queue.stream().filter(this::hasRoom).findFirst().orElse(null);
            if (share == null) {
                granting = false;
                return null;
            }
            Turn turn = share.waiting.remove();
            turn.takePlace();
            queue.remove(share);
            if (!share.waiting.isEmpty()) {
                queue.add(share);
            }
            return turn;
        } finally {
            lock.unlock();
        }
    }

    private static final class Share {
        final CallerId caller;
        final Queue<Turn> waiting = new ArrayDeque<>(0);
        int running;

        Share(CallerId caller) {
            this.caller = caller;
        }
    }

    /** One call, which waits or has a place. */
    public final class Turn {

        private final CompletableFuture<Boolean> granted = new CompletableFuture<>();
        private final Share share;
        private final int ownRunning;
        private final int ownWaiting;
        private boolean hasPlace;
        private boolean left;

        private Turn(Share share) {
            this.share = share;
            this.ownRunning = share.running;
            this.ownWaiting = share.waiting.size();
        }

        /** Completes with true once the call has a place, on the thread of a call that has left. */
        public CompletableFuture<Boolean> granted() {
            return granted;
        }

        /** Counts the calls of the same caller that had a place when this one came. */
        public int ownRunning() {
            return ownRunning;
        }

        /** Counts those that were waiting. */
        public int ownWaiting() {
            return ownWaiting;
        }

        private void takePlace() {
            hasPlace = true;
            share.running++;
            taken++;
        }

        /** Frees the place, or stops waiting. Idempotent. */
        public void leave() {
            lock.lock();
            try {
                if (left) {
                    return;
                }
                left = true;
                if (hasPlace) {
                    share.running--;
                    taken--;
                } else if (share.waiting.remove(this) && share.waiting.isEmpty()) {
                    queue.remove(share);
                }
                if (share.running == 0 && share.waiting.isEmpty()) {
                    shares.remove(share.caller);
                }
                if (granting || queue.isEmpty()) {
                    return;
                }
                granting = true;
            } finally {
                lock.unlock();
            }
            grant();
        }
    }
}
