package io.registry.server.http.servlet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the connections of the HTTP port within {@link HttpLimits}. A new connection is always accepted, because only its
 * request shows whether it is a probe or a member. The connection that has waited longest makes room for it.
 *
 * <p>Connections of members do not count. Neither they, nor held requests, nor requests on a thread are evicted.
 *
 * <p>Keep-alive is turned off while 7/8 of the connections or of their buffers are in use. Probes, metrics, the problem
 * list and members have 16 threads of their own; see {@link HttpCapacity}.
 *
 * <p><b>Threading</b>: thread-safe. The lock guards all mutable fields, also those of the connections, and is not held
 * while a socket is closed.
 */
public final class HttpConnections {

    /** The time for a new connection to send its request, before another new one may take its place. */
    private static final Duration GRACE = Duration.ofMillis(100);

    /** What a connection waits for. */
    enum Phase {
        /** The next request. */
        IDLE,
        /** The TLS handshake, the request line or the headers. */
        HEAD,
        /** The request's body. */
        BODY,
        /** The client, to read the response. */
        SENDING,
        /** The server: a long poll, a stream or a wait for a permit, which have limits of their own. */
        HELD
    }

    private final HttpLimits limits;
    private final HttpCounters counters;
    private final LongSupplier nanos;
    private final ReentrantLock lock = new ReentrantLock();

    /** Connections that are not held, the longest waiting first. */
    private final Set<Connection> waiting = new LinkedHashSet<>();

    private int count;
    private long bytes;

    /** {@code nanos} is a monotonic clock. */
    public HttpConnections(HttpLimits limits, HttpCounters counters, LongSupplier nanos) {
        this.limits = limits;
        this.counters = counters;
        this.nanos = nanos;
    }

    /** Reads the port's clock. */
    long nanos() {
        return nanos.getAsLong();
    }

    /** Counts the connections of clients. */
    public int count() {
        return (int) locked(() -> count);
    }

    /** Estimates the memory of their buffers. */
    public long bytes() {
        return locked(() -> bytes);
    }

    /** Returns whether the requests that cannot be evicted leave only an eighth of the port to others. */
    public boolean isMostlyHeld() {
        return locked(() -> count - waiting.size()) > limits.requests() * 7L / 8;
    }

    private long locked(LongSupplier value) {
        lock.lock();
        try {
            return value.getAsLong();
        } finally {
            lock.unlock();
        }
    }

    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Adds a connection.
     *
     * @param abort closes its socket, and is called only while no thread works on it
     * @param hasUnsent whether a part of its response is still buffered
     */
    Connection add(Runnable abort, BooleanSupplier hasUnsent) {
        Connection connection = new Connection(abort, hasUnsent);
        update(() -> {
            connection.charge(1);
            connection.waitAnew();
        });
        return connection;
    }

    /** Evicts connections until one more fits. Returns false if the next to go is still too young: ask again. */
    boolean makeRoomForNew() {
        return evictDownTo(limits.connections() - 1, limits.bytes() - limits.bytesOf(false), GRACE.toNanos());
    }

    /** Evicts connections until the memory fits again, after some have begun requests. */
    void trim() {
        evictDownTo(Integer.MAX_VALUE, limits.bytes(), 0);
    }

    private boolean evictDownTo(int countMax, long bytesMax, long graceNanos) {
        while (true) {
            Connection oldest;
            lock.lock();
            try {
                oldest = count <= countMax && bytes <= bytesMax ? null : oldestEvictable();
                if (oldest == null) {
                    // Whatever is left over the limit is bounded by the number of threads.
                    return true;
                }
                if (nanos.getAsLong() - oldest.sinceNanos < graceNanos) {
                    return false;
                }
                oldest.forget();
            } finally {
                lock.unlock();
            }
            counters.connections.increment();
            oldest.abort.run();
        }
    }

    private @Nullable Connection oldestEvictable() {
        for (Connection connection : waiting) {
            // Another thread may have been writing a stream's line when the phase was taken. No event follows that
            // write.
            boolean sent = connection.phase == Phase.SENDING && !connection.hasUnsent.getAsBoolean();
            if (connection.running == 0 && !connection.member && !sent) {
                return connection;
            }
        }
        return null;
    }

    /** Closes the connections whose head is overdue. Time spent waiting for a thread is not the client's fault. */
    void closeOverdue(Duration headTimeout) {
        List<Connection> overdue = new ArrayList<>();
        update(() -> {
            long now = nanos.getAsLong();
            for (Connection connection : waiting) {
                if (connection.phase == Phase.HEAD
                        && connection.queued + connection.running == 0
                        && now - connection.sinceNanos > headTimeout.toNanos()) {
                    overdue.add(connection);
                }
            }
            overdue.forEach(Connection::forget);
        });
        for (Connection connection : overdue) {
            if (connection.hasRequest) {
                counters.deadlines.increment();
            }
            connection.abort.run();
        }
    }

    /** One socket. Each of its events is {@link #queue}d, {@link #start}ed and {@link #finish}ed. */
    final class Connection {

        private final Runnable abort;
        private final BooleanSupplier hasUnsent;
        private Phase phase = Phase.HEAD;
        private boolean hasRequest;
        private long sinceNanos;
        private int queued;
        private int running;
        private boolean closed;
        private volatile boolean member;

        private Connection(Runnable abort, BooleanSupplier hasUnsent) {
            this.abort = abort;
            this.hasUnsent = hasUnsent;
        }

        /** Notes an event that waits for a thread. Bytes that arrive on an idle connection begin a head. */
        void queue(boolean readable) {
            update(() -> {
                queued++;
                if (readable && phase == Phase.IDLE && !closed) {
                    phase = Phase.HEAD;
                    waitAnew();
                }
            });
        }

        /** Returns false if the connection is closed; the event must then be dropped. */
        boolean start() {
            lock.lock();
            try {
                queued--;
                running += closed ? 0 : 1;
                return !closed;
            } finally {
                lock.unlock();
            }
        }

        void finish() {
            update(() -> running--);
        }

        /**
         * Notes what an event has led to. Bytes of an unfinished head or body do not renew the connection's place.
         *
         * @param withRequest whether Tomcat keeps the buffers of a request
         * @param answered whether a request has ended during the event
         */
        void enter(Phase next, boolean withRequest, boolean answered) {
            update(() -> {
                if (closed || (next == Phase.IDLE && phase == Phase.HEAD && !answered && !withRequest)) {
                    // Blank lines are no request, and do not end the wait for one.
                    return;
                }
                charge(-1);
                hasRequest = withRequest;
                charge(1);
                if (next == Phase.HELD) {
                    waiting.remove(this);
                } else if (answered || next == Phase.SENDING || phase == Phase.HELD) {
                    waitAnew();
                }
                phase = next;
            });
        }

        /** Returns whether the port is so full that this connection should end after its next response. */
        boolean shouldYield() {
            lock.lock();
            try {
                return !member && (count > limits.connections() * 7L / 8 || bytes > limits.bytes() / 8 * 7);
            } finally {
                lock.unlock();
            }
        }

        /** Exempts the connection from the limits, because its caller has proved to be a member. */
        void markMember() {
            update(() -> {
                if (!closed) {
                    charge(-1);
                    member = true;
                }
            });
        }

        boolean isMember() {
            return member;
        }

        /** Notes that the socket has closed. Idempotent. */
        void closed() {
            update(this::forget);
        }

        private void forget() {
            if (!closed) {
                closed = true;
                charge(-1);
                waiting.remove(this);
            }
        }

        private void charge(int sign) {
            if (!member) {
                count += sign;
                bytes += (long) sign * limits.bytesOf(hasRequest);
            }
        }

        private void waitAnew() {
            sinceNanos = nanos.getAsLong();
            waiting.remove(this);
            waiting.add(this);
        }
    }
}
