package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.port.DistroTimer;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.net.Sockets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Limits the bytes of a connection's large requests that are being served, since each can keep the loop and the transport's
 * thread for milliseconds. Further ones wait, and are refused if none succeeds for long. A small request does not count, and
 * waits only to keep its order with those. A cancelled request counts until its work is done.
 *
 * <p>While too much waits, the connection is not read, so the rest of a burst waits at its sender. The requests that have
 * begun to arrive by then still join the line. They are refused only if the memory for all lines is used up.
 *
 * <p><b>Threading</b>: on the connection's transport thread, except {@link #answered}.
 */
final class LargeRequests {

    static final int SMALL_BYTES_MAX = 4 << 10;
    static final int SERVED_BYTES_MAX = 256 << 10;

    /**
     * Above the timeout of clients. A cold start needs long, and nacos-client repeats neither a publication that was refused
     * nor one that has timed out.
     */
    static final Duration WAIT_MAX = Duration.ofSeconds(10);

    /** A connection with so much waiting is not read. Its health checks and acknowledgements then wait too. */
    static final int PAUSE_BYTES = 16 << 20;

    /** A request that has arrived. One of its methods is called, once. */
    interface Request {

        /** Must lead to {@link LargeRequests#answered}. */
        void serve();

        void refuse(RegistryException refusal);
    }

    /** The requests of one connection. */
    static final class Line {

        private final Queue<Waiting> waiting = new ArrayDeque<>(0);
        private int waitingBytes;
        private int servedBytes;
        private boolean paused;
        private boolean watched;

        /** When requests began to wait, or a large one has last succeeded. */
        private long movedNanos;

        private boolean hasRoom(int bytes) {
            return bytes <= SMALL_BYTES_MAX || servedBytes < SERVED_BYTES_MAX;
        }

        private void serve(Request request, int bytes) {
            servedBytes += bytes <= SMALL_BYTES_MAX ? 0 : bytes;
            request.serve();
        }
    }

    private record Waiting(Request request, int bytes, long sinceNanos) {}

    private final Semaphore allWaitingBytes;
    private final int waitingBytesMax;
    private final Sockets sockets;
    private final DistroTimer timer;
    private final LongSupplier nanos;
    private final HeldBack heldBack;

    /** {@code waitingBytesMax} is for all connections together. From half of it on, none with a waiting request is read. */
    LargeRequests(int waitingBytesMax, Sockets sockets, DistroTimer timer, LongSupplier nanos, HeldBack heldBack) {
        this.allWaitingBytes = new Semaphore(waitingBytesMax);
        this.waitingBytesMax = waitingBytesMax;
        this.sockets = sockets;
        this.timer = timer;
        this.nanos = nanos;
        this.heldBack = heldBack;
    }

    void admit(Connection connection, Request request, int bytes) {
        Line line = connection.line();
        if (line.waiting.isEmpty() && line.hasRoom(bytes)) {
            line.serve(request, bytes);
        } else if (!allWaitingBytes.tryAcquire(heapBytes(bytes))) {
            refuse(connection, request);
        } else {
            long now = nanos.getAsLong();
            if (line.waiting.isEmpty()) {
                line.movedNanos = now;
            }
            line.waitingBytes += heapBytes(bytes);
            line.waiting.add(new Waiting(request, bytes, now));
            advance(connection);
        }
    }

    /** One timer is enough for a line, because no request is overdue before those in front of it. */
    private void advanceAfter(Duration time, Connection connection) {
        Line line = connection.line();
        if (!line.watched) {
            line.watched = true;
            Runnable check = () -> {
                line.watched = false;
                advance(connection);
            };
            var unused = timer.after(time, () -> connection.transport().execute(check));
        }
    }

    private void pauseOrResume(Connection connection) {
        Line line = connection.line();
        boolean full = line.waitingBytes >= PAUSE_BYTES
                || (line.waitingBytes > 0 && allWaitingBytes.availablePermits() <= waitingBytesMax / 2);
        if (line.paused != full) {
            line.paused = full;
            sockets.setReading(connection.socket(), !full);
        }
    }

    /** Frees the room in a later task, so that the transport's thread reads from other sockets in between. */
    void answered(Connection connection, int bytes, boolean succeeded) {
        if (bytes > SMALL_BYTES_MAX) {
            connection.transport().execute(() -> {
                connection.line().servedBytes -= bytes;
                if (succeeded) {
                    connection.line().movedNanos = nanos.getAsLong();
                }
                advance(connection);
            });
        }
    }

    private void advance(Connection connection) {
        Line line = connection.line();
        for (Waiting first = line.waiting.peek(); first != null; first = line.waiting.peek()) {
            boolean hasRoom = line.hasRoom(first.bytes());
            long now = nanos.getAsLong();
            long stalledNanos = Math.min(now - first.sinceNanos(), now - line.movedNanos);
            if (!hasRoom && stalledNanos < WAIT_MAX.toNanos()) {
                advanceAfter(WAIT_MAX.minusNanos(stalledNanos), connection);
                break;
            }
            line.waiting.remove();
            line.waitingBytes -= heapBytes(first.bytes());
            allWaitingBytes.release(heapBytes(first.bytes()));
            if (hasRoom) {
                heldBack.waited(connection.origin(), HeldBack.Work.GRPC_REQUESTS, now - first.sinceNanos());
                line.serve(first.request(), first.bytes());
            } else {
                refuse(connection, first.request());
            }
        }
        pauseOrResume(connection);
    }

    private void refuse(Connection connection, Request request) {
        heldBack.refused(connection.origin(), HeldBack.Work.GRPC_REQUESTS);
        Line line = connection.line();
        request.refuse(new RegistryException(
                ErrorCode.OVERLOADED,
                "bytes of large requests of this connection in progress: " + (line.servedBytes + line.waitingBytes)
                        + " (expected: less than " + SERVED_BYTES_MAX + "; try again later)"));
    }

    private static int heapBytes(int bytes) {
        return bytes + InboundBudget.CALL_BYTES;
    }
}
