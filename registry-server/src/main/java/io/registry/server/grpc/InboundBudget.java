package io.registry.server.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.registry.server.net.RateLimitedLog;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of incomplete inbound messages, per connection and in total.
 *
 * <p>gRPC limits message size and calls per connection, but reopens the flow-control window for bytes it has buffered.
 * A client that starts many large messages and finishes none could hold the product of both limits, so this class
 * counts every chunk. A call that exceeds its connection's limit ends with {@link Status#RESOURCE_EXHAUSTED}. If the
 * total is exceeded, the connection that holds the most is closed, and other clients are not affected.
 *
 * <p><b>Threading</b>: any thread. A connection's count changes on its transport's thread.
 */
final class InboundBudget extends ServerStreamTracer.Factory {

    private static final Logger LOG = LoggerFactory.getLogger(InboundBudget.class);

    /** Overhead per chunk. It matters because a client may send a message in one-byte chunks. */
    private static final int CHUNK_OVERHEAD_BYTES = 256;

    /** The heap for a call that still waits for its first byte, as measured. */
    static final int CALL_BYTES = 2_048;

    private final GrpcConfig.Unfinished limits;
    private final ConnectionManager manager;
    private final GrpcCounters counters;
    private final RateLimitedLog log;
    private final AtomicLong allBytes = new AtomicLong();
    private final EvictionOrder evictions;

    InboundBudget(GrpcConfig.Unfinished limits, ConnectionManager manager, GrpcCounters counters, LongSupplier nanos) {
        this.limits = limits;
        this.manager = manager;
        this.counters = counters;
        this.log = new RateLimitedLog(nanos);
        this.evictions = new EvictionOrder(manager, Connection::unfinishedBytes);
    }

    long bytes() {
        return allBytes.get();
    }

    /** Reserves bytes and returns null, or reserves nothing and returns the status to close the call with. */
    private @Nullable Status take(Connection connection, long bytes) {
        long ofConnection = connection.addUnfinished(bytes);
        if (ofConnection > limits.connectionBytesMax()) {
            connection.addUnfinished(-bytes);
            counters.unfinished.increment();
            return Status.RESOURCE_EXHAUSTED.withDescription("unfinished messages of this connection: " + ofConnection
                    + " bytes (expected: at most " + limits.connectionBytesMax() + ")");
        }
        if (allBytes.addAndGet(bytes) > limits.allBytesMax()) {
            makeRoom();
        }
        return null;
    }

    private void release(Connection connection, long bytes) {
        connection.addUnfinished(-bytes);
        allBytes.addAndGet(-bytes);
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new CallTracer(this);
    }

    private String excess() {
        return "unfinished messages of all connections: " + allBytes.get() + " bytes (expected: at most "
                + limits.allBytesMax() + ")";
    }

    private void makeRoom() {
        Connection most = evictions.next();
        if (most == null) {
            return;
        }
        counters.unfinished.increment();
        String text = excess() + ", most of them of this one: " + most.unfinishedBytes();
        if (log.tryAcquire()) {
            LOG.warn("connection closed (logged at most every 30 s): remote={} {}", most.remote(), text);
        }
        manager.evict(most, Status.RESOURCE_EXHAUSTED.withDescription(text));
    }

    /** Counts the buffered bytes of one call. A unary message stays buffered until the client half-closes. */
    static final class CallTracer extends ServerStreamTracer {

        /** Gives a call's handler access to its tracer. */
        static final Context.Key<CallTracer> KEY = Context.key("registry-arriving");

        private final InboundBudget budget;
        private @Nullable Connection connection;
        private boolean unary;
        private boolean completed;
        private long bytes;
        private long plainBytes;

        private CallTracer(InboundBudget budget) {
            this.budget = budget;
        }

        /** Releases the call's bytes and stops counting. */
        void complete() {
            completed = true;
            release();
        }

        @Override
        public Context filterContext(Context context) {
            return context.withValue(KEY, this);
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> info) {
            connection = info.getAttributes().get(Connection.KEY);
            unary = info.getMethodDescriptor().getType().clientSendsOneMessage();
            if (connection != null && budget.take(connection, CALL_BYTES) == null) {
                bytes += CALL_BYTES;
            }
        }

        @Override
        public void inboundWireSize(long size) {
            count(size + CHUNK_OVERHEAD_BYTES);
        }

        /** A request may wait in {@link UnreadResponses} after it has been decompressed. */
        @Override
        public void inboundUncompressedSize(long size) {
            plainBytes += size;
            if (!unary || completed || plainBytes <= bytes) {
                return;
            }
            count(plainBytes - bytes);
            // Decompression takes memory faster than closing a connection frees it.
            if (budget.bytes() > budget.limits.allBytesMax()) {
                throw Status.RESOURCE_EXHAUSTED.withDescription(budget.excess()).asRuntimeException();
            }
        }

        private void count(long more) {
            Connection of = connection;
            if (of == null || completed) {
                return;
            }
            Status refusal = budget.take(of, more);
            if (refusal != null) {
                // gRPC drops the partial message and closes the call, as it does for an oversized message.
                throw refusal.asRuntimeException();
            }
            bytes += more;
        }

        @Override
        public void inboundMessageRead(int number, long wireSize, long size) {
            if (!unary) {
                release();
            }
        }

        @Override
        public void streamClosed(Status status) {
            complete();
        }

        private void release() {
            if (connection != null && bytes != 0) {
                budget.release(connection, bytes);
                bytes = 0;
            }
        }
    }
}
