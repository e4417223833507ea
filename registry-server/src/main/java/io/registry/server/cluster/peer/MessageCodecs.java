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
                ? OptionalLong.of(in.message(kind, new Codec<>("Sequence", (out, said) -> {}, said -> said.int64(1))))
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
                (out, said) -> {
                    out.int64(1, STATES.indexOf(said.state()));
                    out.bool(2, said.leaving());
                    out.int64(3, said.clock());
                    out.repeatedFixed64(4, said.sums().toArray());
                    out.repeatedFixed64(5, said.busy().words());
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
                (out, said) -> {
                    out.repeatedFixed64(1, said.buckets().words());
                    out.bool(2, said.orphans());
                },
                in -> new Resync<>(sender, incarnation, Buckets.ofWords(in.repeatedFixed64(1)), in.bool(2)));
        Codec<Orphaned> orphaned = new Codec<>(
                "Orphaned",
                (out, said) -> {
                    out.string(1, said.client().value());
                    out.int64(2, said.leftMillis());
                },
                in -> new Orphaned(new ClientId(in.string(1)), in.int64(2)));
        Codec<BucketPart<ServiceKey, ClientData>> part = new Codec<>(
                "BucketPart",
                (out, said) -> {
                    out.int64(1, said.bucket());
                    out.int64(2, said.asOf());
                    out.int64(3, said.index());
                    out.int64(4, said.count());
                    out.messages(5, records.update, said.updates());
                    out.messages(6, orphaned, said.orphans());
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
                (out, said) -> {
                    out.int64(1, said.sequence());
                    out.int64(2, said.asOf());
                    out.repeatedFixed64(3, said.empty().words());
                    out.messages(4, part, said.parts());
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
                (out, said) -> {
                    out.int64(1, said.sequence());
                    out.messages(2, records.update, said.updates());
                },
                in -> new Sync<>(sender, incarnation, in.int64(1), in.messages(2, records.update)));
        Codec<RecordRequest> want = new Codec<>(
                "Want",
                (out, said) -> {
                    out.string(1, said.client().value());
                    out.optionalMessage(2, records.stamp, said.held());
                },
                in -> new RecordRequest(new ClientId(in.string(1)), in.optionalMessage(2, records.stamp)));
        this.syncAck = new Codec<>(
                "SyncAck",
                (out, said) -> {
                    out.int64(1, said.ofIncarnation());
                    out.int64(2, said.sequence());
                    out.messages(3, want, said.wants());
                    out.bool(4, said.unreadable());
                },
                in -> new SyncAck<>(sender, incarnation, in.int64(1), in.int64(2), in.messages(3, want), in.bool(4)));
        this.message = new Codec<>("Message", (out, said) -> said.to(new Writer(this, out)), this::read);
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

    private record Writer(MessageCodecs forms, MessageWriter out)
            implements DistroMessage.Handler<ServiceKey, ClientData> {

        @Override
        public void digest(Digest<ServiceKey, ClientData> said) {
            out.message(1, forms.digest, said);
        }

        @Override
        public void resync(Resync<ServiceKey, ClientData> said) {
            out.message(2, forms.resync, said);
        }

        @Override
        public void bucketSync(BucketSync<ServiceKey, ClientData> said) {
            out.message(BUCKET_SYNC, forms.bucketSync, said);
        }

        @Override
        public void sync(Sync<ServiceKey, ClientData> said) {
            out.message(SYNC, forms.sync, said);
        }

        @Override
        public void syncAck(SyncAck<ServiceKey, ClientData> said) {
            out.message(5, forms.syncAck, said);
        }
    }
}
