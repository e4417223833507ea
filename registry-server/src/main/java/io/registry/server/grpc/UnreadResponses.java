package io.registry.server.grpc;

import io.grpc.Status;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.net.RateLimitedLog;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of unread responses that the {@link OutboundBudget} does not count: short messages, and the calls
 * themselves. From half of the limit on, a connection's requests wait until it has read its earlier responses; the
 * {@link InboundBudget} counts them meanwhile. Beyond the limit, the connection that holds the most is closed.
 *
 * <p><b>Threading</b>: a response may be added on any thread. A call is served and ends on its transport's thread.
 */
final class UnreadResponses {

    private static final Logger LOG = LoggerFactory.getLogger(UnreadResponses.class);

    /** What a connection may have unread and still be served, while memory is tight. */
    private static final int TIGHT_CONNECTION_BYTES = 64 * 1024;

    private final long bytesMax;
    private final ConnectionManager manager;
    private final GrpcCounters counters;
    private final LongSupplier nanos;
    private final RateLimitedLog log;
    private final EvictionOrder evictions;
    private final AtomicLong allBytes = new AtomicLong();

    UnreadResponses(long bytesMax, ConnectionManager manager, GrpcCounters counters, LongSupplier nanos) {
        this.bytesMax = bytesMax;
        this.manager = manager;
        this.counters = counters;
        this.nanos = nanos;
        this.log = new RateLimitedLog(nanos);
        this.evictions = new EvictionOrder(
                manager, connection -> connection.backlog().bytes.get());
    }

    long bytes() {
        return allBytes.get();
    }

    private boolean isTight() {
        return allBytes.get() >= bytesMax / 2;
    }

    private void resume(Connection connection) {
        Backlog backlog = connection.backlog();
        if (!backlog.resuming && !backlog.waiting.isEmpty()) {
            backlog.resuming = true;
            connection.transport().execute(() -> serveNext(connection));
        }
    }

    /** Runs after the previous response has been flushed, so that only what a client has not taken counts against it. */
    private void serveNext(Connection connection) {
        Backlog backlog = connection.backlog();
        backlog.resuming = false;
        if (backlog.waiting.isEmpty() || (isTight() && backlog.bytes.get() > TIGHT_CONNECTION_BYTES)) {
            return;
        }
        try {
            backlog.waiting.remove().run();
        } finally {
            resume(connection);
        }
    }

    Call begin(Connection connection) {
        return new Call(connection);
    }

    private void makeRoom() {
        Connection most = evictions.next();
        if (most == null) {
            return;
        }
        counters.evictions.increment();
        String text = "unread responses of all connections: " + allBytes.get() + " bytes (expected: at most " + bytesMax
                + "), most of them of this one: " + most.backlog().bytes.get();
        if (log.tryAcquire()) {
            LOG.warn("connection closed (logged at most every 30 s): remote={} {}", most.remote(), text);
        }
        most.markDrained(nanos.getAsLong());
        manager.evict(most, Status.RESOURCE_EXHAUSTED.withDescription(text));
    }

    /** The share of one connection. */
    static final class Backlog {

        private final AtomicLong bytes = new AtomicLong();
        private final Queue<Runnable> waiting = new ArrayDeque<>(0);
        private boolean resuming;
    }

    /** The share of one call, which counts until the call ends. */
    final class Call {

        private final Connection connection;
        private final Backlog backlog;
        private final AtomicLong bytes = new AtomicLong();
        private volatile boolean over;
        private @Nullable Runnable queued;

        private Call(Connection connection) {
            this.connection = connection;
            this.backlog = connection.backlog();
        }

        /** Serves the request in order with the others of its connection, unless the call ends first. */
        void whenRoom(Runnable serving) {
            if (backlog.waiting.isEmpty() && !isTight()) {
                serving.run();
            } else {
                queued = serving;
                backlog.waiting.add(serving);
                resume(connection);
            }
        }

        void add(OutboundEnvelope response) {
            add(InboundBudget.CALL_BYTES
                    + (response.size() <= OutboundBudget.SHORT_MAX ? OutboundBudget.bufferBytes(response) : 0));
        }

        void add(int more) {
            backlog.bytes.addAndGet(more);
            long all = allBytes.addAndGet(more);
            bytes.addAndGet(more);
            if (over) {
                connection.transport().execute(this::over);
            } else if (all > bytesMax) {
                makeRoom();
            }
        }

        void over() {
            over = true;
            long released = bytes.getAndSet(0);
            allBytes.addAndGet(-released);
            backlog.bytes.addAndGet(-released);
            if (queued != null) {
                backlog.waiting.remove(queued);
            }
            resume(connection);
        }
    }
}
