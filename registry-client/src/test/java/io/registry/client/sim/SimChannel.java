package io.registry.client.sim;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.registry.client.runtime.ClientLoop;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.MalformedEnvelopeException;
import io.registry.proto.envelope.Methods;
import io.registry.proto.envelope.OutboundEnvelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC connection. Messages arrive later, in order and once, unless the server is cut off: then they are lost, and
 * the connection breaks when the network heals.
 */
final class SimChannel extends ManagedChannel {

    private static final long LATENCY_MILLIS_MAX = 5;

    private final SimLoop time;
    private final Chance chance;
    private final ClientLoop client;
    private final SimServer server;
    private final List<Call> calls = new ArrayList<>();
    private long toServerMillis;
    private long toClientMillis;
    private SimServer.@Nullable Session session;
    private boolean over;
    private boolean lost;
    private @Nullable MethodType failing;

    SimChannel(SimLoop time, Chance chance, ClientLoop client, SimServer server) {
        this.time = time;
        this.chance = chance;
        this.client = client;
        this.server = server;
    }

    /** Returns whether the client still holds it. */
    boolean isOpen() {
        return !over;
    }

    /** Returns whether neither side knows it any more. */
    boolean isForgotten() {
        return over && !lost;
    }

    /** Signals that the other end has gone or is unreachable. */
    void broken() {
        toClient(() -> calls().forEach(call -> call.end(Status.UNAVAILABLE)));
    }

    /** Makes the next call of a type throw in the client. */
    void failNextCall(MethodType type) {
        failing = type;
    }

    /** Sends something on the stream. */
    void push(OutboundEnvelope message) {
        toClient(() -> calls().stream().filter(call -> !call.unary).forEach(call -> call.receive(message)));
    }

    private List<Call> calls() {
        return List.copyOf(calls);
    }

    private void toServer(Runnable arrival) {
        if (server.isCutOff()) {
            lost = true;
            return;
        }
        toServerMillis = Math.max(toServerMillis, time.nowMillis() + chance.upTo(LATENCY_MILLIS_MAX));
        time.after(toServerMillis - time.nowMillis(), arrival);
    }

    private void toClient(Runnable arrival) {
        if (server.isCutOff()) {
            lost = true;
            return;
        }
        long latencyMillis = server.distanceMillis() + chance.upTo(LATENCY_MILLIS_MAX);
        toClientMillis = Math.max(toClientMillis, time.nowMillis() + latencyMillis);
        client.after(Duration.ofMillis(toClientMillis - time.nowMillis()), arrival);
    }

    /** Signals that the network has healed. */
    void reconnected() {
        if (lost) {
            lost = false;
            SimServer.Session of = session;
            if (of != null) {
                of.end(false);
            }
            broken();
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the one kind of message that clients send and read
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        if (method.getType() == failing) {
            failing = null;
            throw new OutOfMemoryError("injected");
        }
        return (ClientCall<Q, A>) new Call(method.getType() == Methods.CLIENT_UNARY.getType());
    }

    @Override
    public ManagedChannel shutdown() {
        return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
        if (!over) {
            over = true;
            calls().forEach(call -> call.cancel(null, null));
            toServer(() -> server.turn(() -> {}, () -> {
                SimServer.Session of = session;
                if (of != null) {
                    of.end(false);
                }
            }));
        }
        return this;
    }

    @Override
    public boolean isShutdown() {
        return over;
    }

    @Override
    public boolean isTerminated() {
        return over;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return over;
    }

    @Override
    public String authority() {
        return server.host();
    }

    private final class Call extends ClientCall<OutboundEnvelope, Envelope> {

        private final boolean unary;
        private @Nullable Listener<Envelope> listener;
        private @Nullable OutboundEnvelope request;

        private Call(boolean unary) {
            this.unary = unary;
        }

        @Override
        public void start(Listener<Envelope> its, Metadata headers) {
            listener = its;
            calls.add(this);
            if (over) {
                cancel(null, null);
            }
        }

        @Override
        public void sendMessage(OutboundEnvelope message) {
            if (unary) {
                request = message;
            } else {
                Envelope sent = read(message);
                toServer(() -> server.turn(this::refuse, () -> {
                    if (session != null) {
                        session.received(sent);
                    }
                }));
            }
        }

        @Override
        public void halfClose() {
            if (unary && request != null) {
                Envelope sent = read(request);
                toServer(() -> server.turn(this::refuse, () -> {
                    if (session == null) {
                        session = server.session(SimChannel.this);
                    }
                    OutboundEnvelope answer = session.answer(sent);
                    toClient(() -> {
                        receive(answer);
                        end(Status.OK);
                    });
                }));
            }
        }

        private void refuse() {
            toClient(() -> end(Status.UNAVAILABLE));
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            client.after(Duration.ZERO, () -> end(Status.CANCELLED));
        }

        @Override
        public void request(int messages) {
            // All that comes is taken.
        }

        private void receive(OutboundEnvelope message) {
            Listener<Envelope> its = listener;
            if (its != null) {
                its.onMessage(read(message));
            }
        }

        private void end(Status status) {
            Listener<Envelope> its = listener;
            listener = null;
            calls.remove(this);
            if (its != null) {
                its.onClose(status, new Metadata());
            }
        }
    }

    private static Envelope read(OutboundEnvelope message) {
        try {
            return Envelope.decode(message.toBytes());
        } catch (MalformedEnvelopeException e) {
            throw new IllegalStateException(e);
        }
    }
}
