package io.registry.client.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.client.runtime.ClientCounters;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.Outcome;
import io.registry.client.server.ListSource;
import io.registry.client.server.ServerAddress;
import io.registry.client.tls.TlsMistakes;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.Methods;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.PayloadError;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/2 connection with its unary calls and its stream. It never reconnects.
 *
 * <p><b>Threading</b>: calls and callbacks run on the client loop.
 */
public final class GrpcConnection {

    /** Receives a connection's events. */
    interface Listener {

        void received(GrpcConnection connection, Envelope message);

        /** The stream, and with it the connection, ended without a call to {@link #close}. */
        void ended(GrpcConnection connection, String cause);

        /** A call timed out. */
        void unanswered(GrpcConnection connection);
    }

    /** Slightly longer than the health check interval during probation. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

    private final ClientLoop loop;
    private final ServerAddress server;
    private final Listener listener;
    private final ManagedChannel channel;
    private final CallOptions options;
    private final ClientCounters counters;
    private final Set<CompletableFuture<Envelope>> inFlight = Collections.newSetFromMap(new IdentityHashMap<>());
    private @Nullable ClientCall<OutboundEnvelope, Envelope> stream;
    private Map<String, Boolean> abilities = Map.of();
    private String id = "";
    private long lastReceivedMillis;
    private boolean closed;
    private final ListSource source;

    private GrpcConnection(
            ClientLoop loop,
            ServerAddress server,
            Listener listener,
            ManagedChannel channel,
            int messageBytesMax,
            ClientCounters counters) {
        this.loop = loop;
        this.server = server;
        this.listener = listener;
        this.channel = channel;
        this.options = CallOptions.DEFAULT.withMaxInboundMessageSize(messageBytesMax);
        this.counters = counters;
        this.lastReceivedMillis = loop.nowMillis();
        this.source = new ListSource(loop, SILENCE_MAX);
    }

    static GrpcConnection open(
            ClientRuntime runtime,
            ServerAddress server,
            Destinations.Destination destination,
            int messageBytesMax,
            Listener listener,
            ClientCounters counters) {
        InetSocketAddress address = destination.address();
        ManagedChannel channel =
                runtime.network().channel(address, destination.tls(), server.authority(address.getPort()));
        return new GrpcConnection(runtime.loop(), server, listener, channel, messageBytesMax, counters);
    }

    public ServerAddress server() {
        return server;
    }

    /** Returns this connection's probation state. */
    public ListSource source() {
        return source;
    }

    /** Updates the probation with the result of a naming request. */
    public void answered(Ack ack) {
        if (ack.succeeded()) {
            source.accepted();
        } else if (ack.errorCode() == PayloadError.NO_RIGHT.code()) {
            source.denied();
        }
    }

    /** Whether the server advertised the ability. */
    public boolean can(String ability) {
        return Boolean.TRUE.equals(abilities.get(ability));
    }

    /** Returns the id assigned by the server, for logs. */
    public String id() {
        return id;
    }

    private void onReceived() {
        lastReceivedMillis = loop.nowMillis();
        source.messageReceived();
    }

    void identify(String value) {
        id = value;
    }

    void abilities(Map<String, Boolean> value) {
        abilities = value;
    }

    /** Returns the loop time of the last message from the server. */
    long lastReceivedMillis() {
        return lastReceivedMillis;
    }

    /**
     * Sends a request. Completes with any response, or with a {@link RegistryException} of code {@code UNREACHABLE}.
     */
    CompletableFuture<Envelope> call(OutboundEnvelope request, Duration max) {
        loop.assertInLoop();
        try {
            return startCall(request, max);
        } catch (RuntimeException | Error e) {
            // Health and probation checks continue only from the result of the previous one.
            String cause = e instanceof LinkageError ? GrpcParts.describe(e) : e.toString();
            return CompletableFuture.failedFuture(unreachable(request.type() + " to " + server + ": " + cause));
        }
    }

    @SuppressWarnings("CollectionUndefinedEquality") // the set compares by identity
    private CompletableFuture<Envelope> startCall(OutboundEnvelope request, Duration max) {
        CompletableFuture<Envelope> result = new CompletableFuture<>();
        long startNanos = loop.nowNanos();
        ClientCall<OutboundEnvelope, Envelope> call = channel.newCall(Methods.CLIENT_UNARY, options);
        ClientLoop.Timer timer = loop.afterIdle(max, () -> {
            if (!result.isDone()) {
                call.cancel("no answer", null);
                result.completeExceptionally(
                        unreachable(request.type() + " not answered within " + max.toMillis() + " ms by " + server));
                listener.unanswered(this);
            }
        });
        call.start(
                new ClientCall.Listener<>() {
                    private @Nullable Envelope answer;

                    @Override
                    public void onMessage(Envelope message) {
                        answer = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        timer.cancel();
                        if (status.isOk() && answer != null && answer.defect() == null) {
                            onReceived();
                            counters.answered(loop.nowNanos() - startNanos);
                            result.complete(answer);
                        } else {
                            counters.unanswered();
                            result.completeExceptionally(
                                    unreachable(request.type() + " to " + server + ": " + cause(status, answer)));
                        }
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
        inFlight.add(result);
        Outcome.of(result, (answer, failure) -> inFlight.remove(result));
        return result;
    }

    private static String cause(Status status, @Nullable Envelope answer) {
        if (answer != null && answer.defect() != null) {
            return answer.defect();
        }
        return status.isOk() ? "no answer" : describe(status);
    }

    private static String describe(Status status) {
        Throwable cause = status.getCause();
        String text = status.getCode() + (status.getDescription() == null ? "" : " " + status.getDescription());
        return cause == null
                ? text
                : TlsMistakes.ofConnection(cause).orElseGet(() -> text + " (" + GrpcParts.describe(cause) + ")");
    }

    static RegistryException unreachable(String text) {
        return new RegistryException(ErrorCode.UNREACHABLE, text);
    }

    void openStream() {
        ClientCall<OutboundEnvelope, Envelope> call = channel.newCall(Methods.CLIENT_STREAM, options);
        stream = call;
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Envelope message) {
                        onReceived();
                        if (!closed) {
                            listener.received(GrpcConnection.this, message);
                        }
                        call.request(1);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (!closed) {
                            listener.ended(GrpcConnection.this, describe(status));
                        }
                    }
                },
                new Metadata());
        // Request two, so that the next message is in flight while one is processed.
        call.request(2);
    }

    /** Sends a message on the stream, or drops it if the stream is closed. */
    void send(OutboundEnvelope message) {
        if (stream != null && !closed) {
            stream.sendMessage(message);
        }
    }

    /** Closes immediately. */
    void close() {
        if (!closed) {
            halfClose();
            channel.shutdownNow();
        }
    }

    /** Closes gracefully, so that the calls in flight get their answers, and forcibly after {@code max}. */
    void leave(Duration max) {
        if (!closed) {
            halfClose();
            // A shutdown would fail the calls that the transport has queued, but not yet written.
            Outcome.of(
                    CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new)),
                    (all, failure) -> channel.shutdown());
            loop.after(max, channel::shutdownNow);
        }
    }

    private void halfClose() {
        closed = true;
        if (stream != null) {
            stream.halfClose();
        }
    }

    @Override
    public String toString() {
        return id + "@" + server;
    }
}
