package io.registry.client.redo;

import io.registry.client.grpc.GrpcConnection;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.ClientRequest;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.PayloadError;
import io.registry.proto.payload.ServerAnswer;
import org.jspecify.annotations.Nullable;

/**
 * The wish to read one configuration entry. Its reads never overlap, so their answers arrive in order. It is wanted
 * while a caller waits or its reader needs an answer.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class ConfigReadEntry extends ConfigRedoEntry {

    /** What the entry is read for. */
    public interface Reader {

        /** Whether to go on trying although no caller waits. */
        boolean needsAnswer();

        /** Called just before a request is sent. */
        void asking();

        /** Receives the entry, or the report that it is absent. */
        void answered(GrpcConnection connection, ServerAnswer.Config answer);
    }

    private final ConfigRequest.Entry name;
    private final Reader reader;

    /** Kept from {@link #acknowledgement} to {@link #accepted}, so that a long text is decoded once. */
    private ServerAnswer.@Nullable Config decoded;

    public ConfigReadEntry(ConfigRequest.Entry name, Reader reader) {
        this.name = name;
        this.reader = reader;
    }

    @Override
    public String subject() {
        return "configuration " + name.group() + "/" + name.dataId();
    }

    @Override
    int order() {
        return 4;
    }

    @Override
    boolean unwanted() {
        return !reader.needsAnswer() && !isAwaited();
    }

    @Override
    boolean leavesState() {
        return false;
    }

    @Override
    ClientRequest request() {
        reader.asking();
        return new ConfigRequest.Query(name, "");
    }

    @Override
    Ack acknowledgement(Envelope answer) throws MalformedBodyException {
        ServerAnswer.Config read = ServerDecoder.config(answer);
        Ack ack = read.ack();
        if (read.isBeingModified()) {
            return new Ack(ack.type(), Ack.FAILURE, PayloadError.SERVER_ERROR.code(), ack.message(), null);
        }
        decoded = read;
        return read.isAbsent() ? new Ack(ack.type(), Ack.SUCCESS, 0, null, null) : ack;
    }

    @Override
    void accepted(GrpcConnection connection, Envelope answer) {
        ServerAnswer.Config read = decoded;
        decoded = null;
        if (read != null) {
            reader.answered(connection, read);
        }
    }

    @Override
    boolean revert() {
        return false;
    }
}
