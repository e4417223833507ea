package io.registry.server.grpc;

import io.registry.proto.codec.Pushes;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.ConfigRequest;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.push.FuzzyCatalog;
import io.registry.server.core.push.MessageLimit;
import io.registry.server.core.push.Push;
import io.registry.server.core.push.Pusher;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServicePayload;
import java.util.concurrent.atomic.LongAdder;

/**
 * Pushes to one subscriber over its stream. All subscribers share the encoded instances.
 *
 * <p><b>Threading</b>: as {@link Pusher}. {@link StreamWriter} orders pushes with the writes of other threads.
 */
final class GrpcPusher implements Pusher {

    private final StreamWriter stream;
    private final ListCompression compression;
    private final Pushes pushes;
    private final LongAdder sent;
    private final MessageLimit limit;
    private final boolean changes;
    private final boolean notices;
    private final boolean consumer;

    /**
     * Creates the pusher.
     *
     * @param changes whether the client understands deltas
     * @param notices whether the client understands the notice of a withheld list
     * @param consumer see {@link #isConsumer}
     */
    GrpcPusher(
            StreamWriter stream,
            ListCompression compression,
            Pushes pushes,
            LongAdder sent,
            MessageLimit limit,
            boolean changes,
            boolean notices,
            boolean consumer) {
        this.stream = stream;
        this.compression = compression;
        this.pushes = pushes;
        this.sent = sent;
        this.limit = limit;
        this.changes = changes;
        this.notices = notices;
        this.consumer = consumer;
    }

    @Override
    public MessageLimit limit() {
        return limit;
    }

    @Override
    public void withheld(ServiceAnswer list) {
        if (notices) {
            stream.write(
                    pushes.listWithheld(list.service().group(), list.service().name(), limit.refusal(list)));
        }
    }

    @Override
    public boolean takesChanges() {
        return changes;
    }

    @Override
    public boolean isConsumer() {
        return consumer;
    }

    @Override
    public boolean isReady() {
        return stream.isReady();
    }

    @Override
    public boolean hasRoom(long bytes) {
        return stream.hasRoom(bytes);
    }

    @Override
    public boolean acknowledges() {
        return true;
    }

    @Override
    public void send(Push push) {
        sent.increment();
        stream.write(encode(push));
    }

    @Override
    public void whenWritten(Runnable task) {
        stream.whenWritten(task);
    }

    private OutboundEnvelope encode(Push push) {
        String id = Long.toString(push.id());
        if (push instanceof Push.Service service) {
            ServicePayload payload = service.answer().payload();
            return compression.encode(
                    service.answer(),
                    parts -> changes
                            ? pushes.notifySubscriber(
                                    id,
                                    payload.revision(),
                                    payload.emptyOnPurpose(),
                                    parts.head(),
                                    parts.hosts(),
                                    parts.tail())
                            : pushes.notifySubscriber(id, parts.head(), parts.hosts(), parts.tail()));
        }
        if (push instanceof Push.Change change) {
            return compression.encode(
                    change.answer(),
                    parts -> pushes.notifyChange(
                            id,
                            change.delta().from(),
                            change.answer().payload().revision(),
                            change.delta().edits(),
                            parts.head(),
                            parts.hosts(),
                            parts.tail()));
        }
        if (push instanceof Push.FuzzySync sync) {
            if (sync.kind() == FuzzyCatalog.Kind.CONFIGURATION) {
                return pushes.configWatchSync(
                        id,
                        Pushes.SyncType.valueOf(sync.type()),
                        sync.pattern(),
                        sync.services(),
                        sync.total(),
                        sync.current());
            }
            return pushes.fuzzyWatchSync(
                    id,
                    Pushes.SyncType.valueOf(sync.type()),
                    sync.pattern(),
                    sync.services(),
                    sync.total(),
                    sync.current());
        }
        if (push instanceof Push.FuzzyChange change) {
            if (change.kind() == FuzzyCatalog.Kind.CONFIGURATION) {
                return pushes.configWatchChange(id, change.service(), change.added());
            }
            Pushes.ServiceChange what =
                    change.added() ? Pushes.ServiceChange.ADD_SERVICE : Pushes.ServiceChange.DELETE_SERVICE;
            return pushes.fuzzyWatchChange(id, change.service(), what);
        }
        if (push instanceof Push.Config config) {
            ConfigKey key = config.entry().key();
            return pushes.configChange(
                    id,
                    new ConfigRequest.Entry(
                            key.dataId(), key.group(), config.entry().tenant()));
        }
        throw new IllegalArgumentException("push: " + push);
    }
}
