package io.registry.server.cluster.peer;

import io.registry.api.model.ServiceKey;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Digest;
import io.registry.distro.message.DistroMessage.Orphaned;
import io.registry.distro.message.DistroMessage.RecordRequest;
import io.registry.distro.message.DistroMessage.Resync;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.DistroMessage.SyncAck;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.MessageReader;
import io.registry.server.codec.MessageWriter;
import io.registry.server.core.client.ClientData;
import java.util.List;
import java.util.OptionalLong;

/** The messages of one sender. */
final class MessageCodecs {

    /** The index is the wire number: append only. */
    private static final List<NodeState> STATES = List.of(NodeState.LOADING, NodeState.READY, NodeState.SETTLED);

    private static final int BUCKET_SYNC = 3;
    private static final int SYNC = 4;

    /** Reads only a message's sequence number, if it has one. Not used for writing. */
    static final Codec<OptionalLong> SEQUENCE = new Codec<>("Message", (out, sequence) -> {}, in -> {
        int kind = in.field();
        return kind == BUCKET_SYNC || kind == SYNC
                ? OptionalLong.of(
                        in.message(kind, new Codec<>("Sequence", (out, value) -> {}, value -> value.int64(1))))
                : OptionalLong.empty();
    });

    final Codec<DistroMessage<ServiceKey, ClientData>> message;

    private final Codec<Digest<ServiceKey, ClientData>> digest;
    private final Codec<Resync<ServiceKey, ClientData>> resync;
    private final Codec<BucketSync<ServiceKey, ClientData>> bucketSync;
    private final Codec<Sync<ServiceKey, ClientData>> sync;
    private final Codec<SyncAck<ServiceKey, ClientData>> syncAck;

    MessageCodecs(NodeId sender, long incarnation, RecordCodecs records) {
        this.digest = new Codec<>(
                "Digest",
                (out, value) -> {
                    out.int64(1, STATES.indexOf(value.state()));
                    out.bool(2, value.leaving());
                    out.int64(3, value.clock());
                    out.repeatedFixed64(4, value.sums().toArray());
                    out.repeatedFixed64(5, value.busy().words());
                },
                in -> new Digest<>(
                        sender,
                        incarnation,
                        RecordCodecs.known("state", STATES, in.int32(1)),
                        in.bool(2),
                        in.int64(3),
                        BucketSums.of(in.repeatedFixed64(4)),
                        Buckets.ofWords(in.repeatedFixed64(5))));
        this.resync = new Codec<>(
                "Resync",
                (out, value) -> {
                    out.repeatedFixed64(1, value.buckets().words());
                    out.bool(2, value.orphans());
                },
                in -> new Resync<>(sender, incarnation, Buckets.ofWords(in.repeatedFixed64(1)), in.bool(2)));
        Codec<Orphaned> orphaned = new Codec<>(
                "Orphaned",
                (out, value) -> {
                    out.string(1, value.client().value());
                    out.int64(2, value.leftMillis());
                },
                in -> new Orphaned(new ClientId(in.string(1)), in.int64(2)));
        Codec<BucketPart<ServiceKey, ClientData>> part = new Codec<>(
                "BucketPart",
                (out, value) -> {
                    out.int64(1, value.bucket());
                    out.int64(2, value.asOf());
                    out.int64(3, value.index());
                    out.int64(4, value.count());
                    out.messages(5, records.update, value.updates());
                    out.messages(6, orphaned, value.orphans());
                },
                in -> new BucketPart<>(
                        in.int32(1),
                        in.int64(2),
                        in.int32(3),
                        in.int32(4),
                        in.messages(5, records.update),
                        in.messages(6, orphaned)));
        this.bucketSync = new Codec<>(
                "BucketSync",
                (out, value) -> {
                    out.int64(1, value.sequence());
                    out.int64(2, value.asOf());
                    out.repeatedFixed64(3, value.empty().words());
                    out.messages(4, part, value.parts());
                },
                in -> new BucketSync<>(
                        sender,
                        incarnation,
                        in.int64(1),
                        in.int64(2),
                        Buckets.ofWords(in.repeatedFixed64(3)),
                        in.messages(4, part)));
        this.sync = new Codec<>(
                "Sync",
                (out, value) -> {
                    out.int64(1, value.sequence());
                    out.messages(2, records.update, value.updates());
                },
                in -> new Sync<>(sender, incarnation, in.int64(1), in.messages(2, records.update)));
        Codec<RecordRequest> request = new Codec<>(
                "Want",
                (out, value) -> {
                    out.string(1, value.client().value());
                    out.optionalMessage(2, records.version, value.held());
                },
                in -> new RecordRequest(new ClientId(in.string(1)), in.optionalMessage(2, records.version)));
        this.syncAck = new Codec<>(
                "SyncAck",
                (out, value) -> {
                    out.int64(1, value.ofIncarnation());
                    out.int64(2, value.sequence());
                    out.messages(3, request, value.wants());
                    out.bool(4, value.unreadable());
                },
                in -> new SyncAck<>(
                        sender, incarnation, in.int64(1), in.int64(2), in.messages(3, request), in.bool(4)));
        this.message = new Codec<>("Message", (out, value) -> value.to(new Writer(this, out)), this::read);
    }

    private DistroMessage<ServiceKey, ClientData> read(MessageReader in) {
        int kind = in.field();
        return switch (kind) {
            case 1 -> in.message(1, digest);
            case 2 -> in.message(2, resync);
            case BUCKET_SYNC -> in.message(BUCKET_SYNC, bucketSync);
            case SYNC -> in.message(SYNC, sync);
            case 5 -> in.message(5, syncAck);
            default -> throw new DecodeException("kind of message: " + kind + " (expected: 1..5)");
        };
    }

    private record Writer(MessageCodecs codecs, MessageWriter out)
            implements DistroMessage.Handler<ServiceKey, ClientData> {

        @Override
        public void digest(Digest<ServiceKey, ClientData> value) {
            out.message(1, codecs.digest, value);
        }

        @Override
        public void resync(Resync<ServiceKey, ClientData> value) {
            out.message(2, codecs.resync, value);
        }

        @Override
        public void bucketSync(BucketSync<ServiceKey, ClientData> value) {
            out.message(BUCKET_SYNC, codecs.bucketSync, value);
        }

        @Override
        public void sync(Sync<ServiceKey, ClientData> value) {
            out.message(SYNC, codecs.sync, value);
        }

        @Override
        public void syncAck(SyncAck<ServiceKey, ClientData> value) {
            out.message(5, codecs.syncAck, value);
        }
    }
}
