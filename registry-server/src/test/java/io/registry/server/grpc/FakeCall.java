package io.registry.server.grpc;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.Methods;
import io.registry.proto.envelope.OutboundEnvelope;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A call without a network: keeps what is written to it. */
final class FakeCall extends ServerCall<Envelope, OutboundEnvelope> {

    final List<OutboundEnvelope> sent = new CopyOnWriteArrayList<>();
    boolean ready = true;

    /** Whether there is no memory left for what is sent. */
    boolean full;

    /** Whether the client takes nothing any more from the next message on. */
    boolean deaf;

    int requested;

    @Nullable
    Status ended;

    private final Attributes attributes;

    FakeCall(Connection connection) {
        attributes = Attributes.newBuilder().set(Connection.KEY, connection).build();
    }

    List<String> types() {
        return sent.stream().map(OutboundEnvelope::type).toList();
    }

    @Override
    public void request(int count) {
        requested += count;
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(OutboundEnvelope message) {
        if (full) {
            throw new InternalError("no memory outside the heap");
        }
        sent.add(message);
        ready &= !deaf;
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (ended != null) {
            throw new IllegalStateException("ended twice: " + ended + ", " + status);
        }
        ended = status;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void setOnReadyThreshold(int bytes) {}

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Envelope, OutboundEnvelope> getMethodDescriptor() {
        return Methods.SERVER_STREAM;
    }
}
