package io.registry.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.ConnectionSetupRequest;
import io.registry.server.core.command.ConnectionOperator;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the bidirectional stream of a client: its setup, its acknowledgements and its close.
 *
 * <p><b>Threading</b>: the events of a stream arrive in order on its transport's thread.
 */
final class StreamAcceptor implements ServerCallHandler<Envelope, OutboundEnvelope> {

    /** Any push id of this length fits a long. */
    private static final int DIGITS_MAX = 18;

    /** After this time without a request, a client with {@link SdkFault#LEAVES_CONNECTIONS_OPEN} has left. */
    private static final Duration ABANDONED_AFTER = Duration.ofSeconds(15);

    private final ConnectionSetup setup;
    private final ConnectionManager manager;
    private final UnreadResponses unread;
    private final ConnectionOperator operator;
    private final GrpcCounters counters;
    private final LongSupplier nanos;
    private final GrpcConfig.Transport transport;

    StreamAcceptor(
            ConnectionSetup setup,
            ConnectionManager manager,
            UnreadResponses unread,
            ConnectionOperator operator,
            GrpcCounters counters,
            LongSupplier nanos,
            GrpcConfig.Transport transport) {
        this.setup = setup;
        this.manager = manager;
        this.unread = unread;
        this.operator = operator;
        this.counters = counters;
        this.nanos = nanos;
        this.transport = transport;
    }

    @Override
    public ServerCall.Listener<Envelope> startCall(ServerCall<Envelope, OutboundEnvelope> call, Metadata headers) {
        Connection connection = call.getAttributes().get(Connection.KEY);
        if (connection == null) {
            call.close(Status.UNAVAILABLE.withDescription("no connection is known for this transport"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ListCompression compression = transport.compression().ifAccepted(headers);
        if (compression == ListCompression.GZIP) {
            call.setCompression(ListCompression.ENCODING);
        }
        call.setOnReadyThreshold(transport.readyBytes());
        call.sendHeaders(new Metadata());
        call.request(1);
        return new Stream(call, connection, compression);
    }

    /** Matches an acknowledgement by id, whatever its type. Unknown ids are ignored. */
    private void acknowledged(Connection connection, Envelope message) {
        if (!connection.registered()) {
            return;
        }
        Ack ack;
        try {
            ack = PayloadDecoder.decodeAck(message);
        } catch (MalformedBodyException e) {
            counters.malformed.increment();
            return;
        }
        long now = nanos.getAsLong();
        if (!connection.has(SdkFault.LEAVES_CONNECTIONS_OPEN)) {
            connection.active(now);
        }
        long id = number(ack.requestId());
        if (id == 0) {
            return;
        }
        if (id == connection.probe()) {
            if (now - connection.activeNanos() < ABANDONED_AFTER.toNanos()) {
                connection.probe(0);
            }
            return;
        }
        (ack.succeeded() ? counters.acks : counters.failedAcks).increment();
        operator.acknowledged(connection.client(), id, ack.succeeded());
    }

    private static long number(@Nullable String text) {
        if (text == null || text.isEmpty() || text.length() > DIGITS_MAX) {
            return 0;
        }
        long number = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return 0;
            }
            number = number * 10 + digit;
        }
        return number;
    }

    private final class Stream extends ServerCall.Listener<Envelope> {

        private final ServerCall<Envelope, OutboundEnvelope> call;
        private final Connection connection;
        private final ListCompression compression;
        private final StreamWriter writer;
        private final UnreadResponses.Call memory;
        private boolean readPaused;

        Stream(ServerCall<Envelope, OutboundEnvelope> call, Connection connection, ListCompression compression) {
            this.call = call;
            this.connection = connection;
            this.compression = compression;
            this.writer = new StreamWriter(
                    call, connection.transport(), transport.readyBytes(), manager.outbound(), this::onReady);
            this.memory = unread.begin(connection);
        }

        @Override
        public void onMessage(Envelope message) {
            if (message.defect() != null) {
                counters.malformed.increment();
                ended();
                writer.end(RequestAcceptor.malformed(message));
                return;
            }
            if (message.type().equals(ConnectionSetupRequest.TYPE)) {
                setup.accept(connection, writer, compression, message);
                if (!isTheStream()) {
                    // Each further stream could hold a backlog of replies, and gRPC does not tell when one is read.
                    memory.add(InboundBudget.CALL_BYTES);
                }
                if (!writer.isReady()) {
                    // Every setup gets a reply, so stop reading from a client that repeats it and reads nothing.
                    readPaused = true;
                    return;
                }
            } else {
                acknowledged(connection, message);
            }
            call.request(1);
        }

        @Override
        public void onReady() {
            writer.taken();
            if (readPaused) {
                readPaused = false;
                call.request(1);
            }
            if (isTheStream()) {
                connection.read();
                operator.ready(connection.client());
            }
        }

        @Override
        public void onHalfClose() {
            ended();
            writer.end(Status.OK);
        }

        @Override
        public void onComplete() {
            memory.over();
            writer.over();
        }

        @Override
        public void onCancel() {
            memory.over();
            writer.over();
            if (isTheStream()) {
                manager.broke(connection);
            }
        }

        private void ended() {
            // A transport may have more streams. Only the one that carried the setup ends the client.
            if (isTheStream()) {
                // A client that has moved may still wait for the answers to its calls.
                connection.unused(nanos.getAsLong());
                manager.ended(connection);
            }
        }

        private boolean isTheStream() {
            return connection.stream() == writer;
        }
    }
}
