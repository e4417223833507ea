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
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import io.registry.distro.model.Version;
import io.registry.proto.codec.InstanceText;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.MessageReader;
import io.registry.server.codec.MessageWriter;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.client.Publication;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Encodes the Distro messages of one sender. The sender's identity comes from the authenticated stream rather than from
 * the message, so a member cannot impersonate another. Thread-safe.
 */
final class DistroCodec {

    /** The index is the wire number: append only. */
    private static final List<NodeState> STATES = List.of(NodeState.LOADING, NodeState.READY, NodeState.SETTLED);

    private static final int BUCKET_SYNC = 3;
    private static final int SYNC = 4;

    /** Reads only a message's sequence number, if it has one. Not used for writing. */
    private static final Codec<OptionalLong> SEQUENCE = new Codec<>("Message", (out, sequence) -> {}, in -> {
        int kind = in.field();
        return kind == BUCKET_SYNC || kind == SYNC
                ? OptionalLong.of(
                        in.message(kind, new Codec<>("Sequence", (out, value) -> {}, value -> value.int64(1))))
                : OptionalLong.empty();
    });

    private static final int WHOLE = 0;
    private static final int CHUNK = 1;
    private static final int REFERENCE = 2;

    /** The index is the wire number: append only. */
    private static final List<Cause> CAUSES = List.of(
            Cause.PUBLISHED,
            Cause.HEARTBEAT,
            Cause.HEARTBEAT_MISSED,
            Cause.WITHDRAWN,
            Cause.TIMED_OUT,
            Cause.OMITTED,
            Cause.DISCONNECTED);

    /** The index is the wire number: append only. */
    private static final List<ClientKind> KINDS = List.of(ClientKind.CONNECTION, ClientKind.BEAT);

    private final Codec<Version> version;
    private final Codec<RecordUpdate<ServiceKey, ClientData>> update;

    private final NodeId sender;
    private final InstanceInterner shared;

    private final Codec<ServiceKey> serviceKey =
            new Codec<>("ServiceKey", DistroCodec::writeService, this::readService);

    private final Codec<Map.Entry<ServiceKey, Publication>> publication =
            new Codec<>("Publication", DistroCodec::writePublication, this::readPublication);

    private final Codec<DistroMessage<ServiceKey, ClientData>> envelope;

    private final Codec<Digest<ServiceKey, ClientData>> digest;
    private final Codec<Resync<ServiceKey, ClientData>> resync;
    private final Codec<BucketSync<ServiceKey, ClientData>> bucketSync;
    private final Codec<Sync<ServiceKey, ClientData>> sync;
    private final Codec<SyncAck<ServiceKey, ClientData>> syncAck;

    DistroCodec(NodeId sender, long incarnation, InstanceInterner shared) {
        this.sender = sender;
        this.shared = shared;
        this.version = new Codec<>("Stamp", this::writeVersion, this::readVersion);
        this.update = new Codec<>("Update", this::writeUpdate, this::readUpdate);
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
                        known("state", STATES, in.int32(1)),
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
                    out.messages(5, update, value.updates());
                    out.messages(6, orphaned, value.orphans());
                },
                in -> new BucketPart<>(
                        in.int32(1),
                        in.int64(2),
                        in.int32(3),
                        in.int32(4),
                        in.messages(5, update),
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
                    out.messages(2, update, value.updates());
                },
                in -> new Sync<>(sender, incarnation, in.int64(1), in.messages(2, update)));
        Codec<RecordRequest> request = new Codec<>(
                "Want",
                (out, value) -> {
                    out.string(1, value.client().value());
                    out.optionalMessage(2, version, value.held());
                },
                in -> new RecordRequest(new ClientId(in.string(1)), in.optionalMessage(2, version)));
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
        this.envelope = new Codec<>("Message", (out, value) -> value.to(new Writer(this, out)), this::read);
    }

    /** Encodes a message, leaving {@code before} and {@code after} bytes free for the frame. */
    byte[] encode(int before, DistroMessage<ServiceKey, ClientData> message, int after) {
        return MessageWriter.framed(before, envelope, message, after);
    }

    /** Decodes a message. Memory use is proportional to {@code length}. */
    DistroMessage<ServiceKey, ClientData> decode(byte[] bytes, int from, int length) throws MalformedMessageException {
        try {
            return MessageReader.readKnown(ByteBuffer.wrap(bytes, from, length), envelope);
        } catch (RuntimeException e) {
            // Includes validation failures: one bad record must not break the stream.
            throw new MalformedMessageException(e, sequence(ByteBuffer.wrap(bytes, from, length)));
        }
    }

    /** Extracts the sequence number of a malformed message, if it has a readable one. */
    private static OptionalLong sequence(ByteBuffer message) {
        try {
            return MessageReader.readKnown(message, SEQUENCE);
        } catch (DecodeException e) {
            return OptionalLong.empty();
        }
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

    private record Writer(DistroCodec codec, MessageWriter out)
            implements DistroMessage.Handler<ServiceKey, ClientData> {

        @Override
        public void digest(Digest<ServiceKey, ClientData> value) {
            out.message(1, codec.digest, value);
        }

        @Override
        public void resync(Resync<ServiceKey, ClientData> value) {
            out.message(2, codec.resync, value);
        }

        @Override
        public void bucketSync(BucketSync<ServiceKey, ClientData> value) {
            out.message(BUCKET_SYNC, codec.bucketSync, value);
        }

        @Override
        public void sync(Sync<ServiceKey, ClientData> value) {
            out.message(SYNC, codec.sync, value);
        }

        @Override
        public void syncAck(SyncAck<ServiceKey, ClientData> value) {
            out.message(5, codec.syncAck, value);
        }
    }

    private static <E> E known(String what, List<E> all, int number) {
        if (number < 0 || number >= all.size()) {
            throw new DecodeException(
                    what + ": " + number + " (expected: one that this server knows, 0.." + (all.size() - 1) + ")");
        }
        return all.get(number);
    }

    private static int number(Cause cause) {
        int number = CAUSES.indexOf(cause);
        if (number < 0) {
            throw new IllegalArgumentException("cause: " + cause + " (expected: one that a record may have)");
        }
        return number;
    }

    /** Omits the id if it is the sender's, as it is in most records. */
    private void node(MessageWriter out, int field, NodeId node) {
        out.string(field, node.equals(sender) ? "" : node.value());
    }

    private NodeId node(MessageReader in, int field) {
        String id = in.string(field);
        return id.isEmpty() ? sender : new NodeId(shared.text(id));
    }

    private void writeVersion(MessageWriter out, Version value) {
        out.int64(1, value.contentTime());
        out.int64(2, value.renewedTime());
        out.int64(3, value.timeouts());
        node(out, 4, value.writer());
        out.int64(5, value.writerIncarnation());
    }

    private Version readVersion(MessageReader in) {
        return new Version(in.int64(1), in.int64(2), in.int32(3), node(in, 4), in.int64(5));
    }

    private static void writeService(MessageWriter out, ServiceKey service) {
        out.string(1, service.namespace());
        out.string(2, service.group());
        out.string(3, service.name());
    }

    private ServiceKey readService(MessageReader in) {
        return new ServiceKey(shared.text(in.string(1)), shared.text(in.string(2)), shared.text(in.string(3)));
    }

    private static void writePublication(MessageWriter out, Map.Entry<ServiceKey, Publication> value) {
        writeService(out, value.getKey());
        for (InstanceBytes instance : value.getValue().instances()) {
            out.bytes(4, instance.json());
        }
    }

    private Map.Entry<ServiceKey, Publication> readPublication(MessageReader in) {
        ServiceKey service = readService(in);
        List<byte[]> texts = in.repeatedBytes(4);
        String groupedName = service.groupedName();
        List<InstanceBytes> instances = new ArrayList<>(texts.size());
        for (byte[] text : texts) {
            try {
                instances.add(InstanceBytes.encoded(shared.instance(InstanceText.read(text, groupedName)), text));
            } catch (MalformedBodyException e) {
                throw new DecodeException("instance of " + service + ": " + e.getMessage());
            }
        }
        return Map.entry(service, Publication.of(instances));
    }

    private ClientData readData(MessageReader in, int field) {
        ClientData data = ClientData.EMPTY;
        for (Map.Entry<ServiceKey, Publication> each : in.messages(field, publication)) {
            data = data.with(each.getKey(), each.getValue());
        }
        return data;
    }

    private void writeUpdate(MessageWriter out, RecordUpdate<ServiceKey, ClientData> value) {
        if (value instanceof RecordUpdate.Whole<ServiceKey, ClientData> whole) {
            DistroRecord<ClientData> record = whole.record();
            begin(out, WHOLE, record.client(), record.kind());
            owner(out, record.owner(), record.ownerIncarnation(), record.version());
            out.int64(7, number(record.cause()));
            ClientData data = record.data();
            if (data != null) {
                out.messages(11, publication, data.publications().entrySet());
            }
        } else if (value instanceof RecordUpdate.Chunk<ServiceKey, ClientData> chunk) {
            begin(out, CHUNK, chunk.client(), chunk.kind());
            owner(out, chunk.owner(), chunk.ownerIncarnation(), chunk.version());
            out.int64(7, number(chunk.cause()));
            out.optionalMessage(8, version, chunk.base());
            out.int64(9, chunk.index());
            out.int64(10, chunk.count());
            out.messages(11, publication, chunk.puts().publications().entrySet());
            out.messages(12, serviceKey, chunk.removed());
            out.fixed64(13, chunk.sum());
        } else if (value instanceof RecordUpdate.Reference<ServiceKey, ClientData> reference) {
            begin(out, REFERENCE, reference.client(), ClientKind.CONNECTION);
            owner(out, reference.owner(), reference.ownerIncarnation(), reference.version());
            out.fixed64(13, reference.sum());
            out.bool(14, reference.setAside());
        } else {
            throw new IllegalStateException("update of no known form: " + value);
        }
    }

    private static void begin(MessageWriter out, int type, ClientId client, ClientKind kind) {
        out.int64(1, type);
        out.string(2, client.value());
        out.int64(3, KINDS.indexOf(kind));
    }

    private void owner(MessageWriter out, NodeId owner, long incarnation, Version written) {
        node(out, 4, owner);
        out.int64(5, incarnation);
        out.message(6, version, written);
    }

    /** A newer member may send an unknown cause. The publications then show whether the client is alive. */
    private static Cause cause(int number, Cause otherwise) {
        return number < 0 || number >= CAUSES.size() ? otherwise : CAUSES.get(number);
    }

    private static DistroRecord<ClientData> whole(
            ClientId client,
            ClientKind kind,
            NodeId owner,
            long ownerIncarnation,
            Version written,
            int number,
            ClientData data) {
        Cause cause = cause(number, data.publications().isEmpty() ? Cause.OMITTED : Cause.HEARTBEAT);
        return new DistroRecord<>(client, kind, owner, ownerIncarnation, written, cause.ofLife() ? data : null, cause);
    }

    private RecordUpdate<ServiceKey, ClientData> readUpdate(MessageReader in) {
        int type = in.int32(1);
        ClientId client = new ClientId(in.string(2));
        ClientKind kind = known("kind of client", KINDS, in.int32(3));
        NodeId owner = node(in, 4);
        long ownerIncarnation = in.int64(5);
        Version written = in.message(6, version);
        int cause = in.int32(7);
        Version base = in.optionalMessage(8, version);
        int index = in.int32(9);
        int count = in.int32(10);
        ClientData data = readData(in, 11);
        List<ServiceKey> removed = in.messages(12, serviceKey);
        long sum = in.fixed64(13);
        boolean setAside = in.bool(14);
        return switch (type) {
            case WHOLE -> new RecordUpdate.Whole<>(whole(client, kind, owner, ownerIncarnation, written, cause, data));
            case CHUNK ->
                new RecordUpdate.Chunk<>(
                        client,
                        kind,
                        owner,
                        ownerIncarnation,
                        written,
                        cause(cause, Cause.HEARTBEAT),
                        base,
                        index,
                        count,
                        data,
                        removed,
                        sum);
            case REFERENCE -> new RecordUpdate.Reference<>(client, owner, ownerIncarnation, written, sum, setAside);
            default -> throw new DecodeException("form of an update: " + type + " (expected: 0..2)");
        };
    }
}
