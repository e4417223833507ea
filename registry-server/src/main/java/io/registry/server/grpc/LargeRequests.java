package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import io.registry.server.diagnostics.HeldBack;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of a connection's large requests that are being served, since each can keep the loop and the transport's
 * thread for milliseconds. Further ones wait for the answers, and are then refused. A small request does not count, and
 * waits only to keep its order with those. A cancelled request counts until its work is done.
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

    /** For the waiting requests of one connection. All connections together get twice as much. */
    static final int WAITING_BYTES_MAX = 16 << 20;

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

        private boolean hasRoom(int bytes) {
            return bytes <= SMALL_BYTES_MAX || servedBytes < SERVED_BYTES_MAX;
        }

        private void serve(Request request, int bytes) {
            servedBytes += bytes <= SMALL_BYTES_MAX ? 0 : bytes;
            request.serve();
        }
    }

    private record Waiting(Request request, int bytes, long sinceNanos, Cancellable timeout) {}

    private final Semaphore allWaitingBytes = new Semaphore(2 * WAITING_BYTES_MAX);
    private final DistroTimer timer;
    private final LongSupplier nanos;
    private final HeldBack heldBack;

    LargeRequests(DistroTimer timer, LongSupplier nanos, HeldBack heldBack) {
        this.timer = timer;
        this.nanos = nanos;
        this.heldBack = heldBack;
    }

    void admit(Connection connection, Request request, int bytes) {
        Line line = connection.line();
        if (line.waiting.isEmpty() && line.hasRoom(bytes)) {
            line.serve(request, bytes);
        } else if (line.waitingBytes >= WAITING_BYTES_MAX || !allWaitingBytes.tryAcquire(heapBytes(bytes))) {
            refuse(connection, request);
        } else {
            Cancellable timeout =
                    timer.after(WAIT_MAX, () -> connection.transport().execute(() -> advance(connection, request)));
            line.waitingBytes += heapBytes(bytes);
            line.waiting.add(new Waiting(request, bytes, nanos.getAsLong(), timeout));
        }
    }

    /** Frees the room in a later task, so that the transport's thread reads from other sockets in between. */
    void answered(Connection connection, int bytes) {
        if (bytes > SMALL_BYTES_MAX) {
            connection.transport().execute(() -> {
                connection.line().servedBytes -= bytes;
                advance(connection, null);
            });
        }
    }

    /** Timeouts come in the order of the line, so an {@code overdue} request that still waits is the first. */
    private void advance(Connection connection, @Nullable Request overdue) {
        Line line = connection.line();
        for (Waiting first = line.waiting.peek(); first != null; first = line.waiting.peek()) {
            boolean hasRoom = line.hasRoom(first.bytes());
            if (!hasRoom && !first.request().equals(overdue)) {
                return;
            }
            line.waiting.remove();
            line.waitingBytes -= heapBytes(first.bytes());
            allWaitingBytes.release(heapBytes(first.bytes()));
            first.timeout().cancel();
            if (hasRoom) {
                heldBack.waited(
                        connection.origin(), HeldBack.Work.GRPC_REQUESTS, nanos.getAsLong() - first.sinceNanos());
                line.serve(first.request(), first.bytes());
            } else {
                refuse(connection, first.request());
            }
        }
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
