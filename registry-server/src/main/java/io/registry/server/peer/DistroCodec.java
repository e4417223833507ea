package io.registry.server.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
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
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.client.Publication;
import io.registry.server.schema.DistroProto;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Encodes the Distro messages of one sender. The sender's identity comes from the authenticated stream rather than from
 * the message, so a member cannot impersonate another. Thread-safe.
 */
final class DistroCodec {

    /** The index is the wire number: append only. */
    private static final List<NodeState> STATES = List.of(NodeState.LOADING, NodeState.READY, NodeState.SETTLED);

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

    private final NodeId sender;
    private final long incarnation;
    private final InstanceInterner shared;

    DistroCodec(NodeId sender, long incarnation, InstanceInterner shared) {
        this.sender = sender;
        this.incarnation = incarnation;
        this.shared = shared;
    }

    /** Encodes a message, leaving {@code before} and {@code after} bytes free for the frame. */
    byte[] encode(int before, DistroMessage<ServiceKey, ClientData> message, int after) {
        Writer writer = new Writer();
        message.to(writer);
        return Messages.framed(before, writer.message.build(), after);
    }

    /** Decodes a message. Memory use is proportional to {@code length}. */
    DistroMessage<ServiceKey, ClientData> decode(byte[] bytes, int from, int length) throws MalformedMessageException {
        ByteBuffer content = ByteBuffer.wrap(bytes, from, length);
        try {
            DistroProto.Message message = Messages.parse(DistroProto.Message.parser(), content);
            return switch (message.getContentCase()) {
                case DIGEST -> fromMessage(message.getDigest());
                case RESYNC -> fromMessage(message.getResync());
                case BUCKET_SYNC -> fromMessage(message.getBucketSync());
                case SYNC -> fromMessage(message.getSync());
                case SYNC_ACK -> fromMessage(message.getSyncAck());
                case CONTENT_NOT_SET ->
                    throw new DecodeException(
                            "kind of message: " + Messages.skippedField(message, content) + " (expected: 1..5)");
            };
        } catch (RuntimeException e) {
            // Includes validation failures: one bad record must not break the stream.
            throw new MalformedMessageException(e, sequence(content));
        }
    }

    /** Extracts the sequence number of a malformed message, if it has a readable one. */
    private static OptionalLong sequence(ByteBuffer message) {
        DistroProto.MessageHead head;
        try {
            head = Messages.parse(DistroProto.MessageHead.parser(), message);
        } catch (DecodeException e) {
            return OptionalLong.empty();
        }
        if (head.hasBucketSync()) {
            return OptionalLong.of(head.getBucketSync().getSequence());
        }
        return head.hasSync() ? OptionalLong.of(head.getSync().getSequence()) : OptionalLong.empty();
    }

    private final class Writer implements DistroMessage.Handler<ServiceKey, ClientData> {

        private final DistroProto.Message.Builder message = DistroProto.Message.newBuilder();

        @Override
        public void digest(Digest<ServiceKey, ClientData> digest) {
            message.setDigest(DistroProto.Digest.newBuilder()
                    .setState(STATES.indexOf(digest.state()))
                    .setLeaving(digest.leaving())
                    .setClock(digest.clock())
                    .setSavedMillis(digest.savedMillis())
                    .addAllSums(Messages.boxed(digest.sums().toArray()))
                    .addAllBusy(Messages.boxed(digest.busy().words())));
        }

        @Override
        public void resync(Resync<ServiceKey, ClientData> resync) {
            BucketSums held = resync.held();
            message.setResync(DistroProto.Resync.newBuilder()
                    .addAllHeld(held == null ? List.of() : Messages.boxed(held.toArray()))
                    .addAllBuckets(Messages.boxed(resync.buckets().words()))
                    .setOrphans(resync.orphans()));
        }

        @Override
        public void bucketSync(BucketSync<ServiceKey, ClientData> sync) {
            var out = DistroProto.BucketSync.newBuilder()
                    .setSequence(sync.sequence())
                    .setAsOf(sync.asOf())
                    .addAllEmpty(Messages.boxed(sync.empty().words()));
            sync.parts().forEach(part -> out.addPart(toMessage(part)));
            message.setBucketSync(out);
        }

        @Override
        public void sync(Sync<ServiceKey, ClientData> sync) {
            var out = DistroProto.Sync.newBuilder().setSequence(sync.sequence());
            sync.updates().forEach(update -> out.addUpdate(toMessage(update)));
            message.setSync(out);
        }

        @Override
        public void syncAck(SyncAck<ServiceKey, ClientData> ack) {
            var out = DistroProto.SyncAck.newBuilder()
                    .setOfIncarnation(ack.ofIncarnation())
                    .setSequence(ack.sequence())
                    .setUnreadable(ack.unreadable())
                    .setAppliedMillis(ack.appliedMillis());
            ack.wants().forEach(want -> out.addWant(toMessage(want)));
            message.setSyncAck(out);
        }
    }

    private Digest<ServiceKey, ClientData> fromMessage(DistroProto.Digest digest) {
        return new Digest<>(
                sender,
                incarnation,
                Messages.constant("state", STATES, digest.getState()),
                digest.getLeaving(),
                digest.getClock(),
                BucketSums.of(Messages.unboxed(digest.getSumsList())),
                buckets(digest.getBusyList()),
                digest.getSavedMillis());
    }

    private Resync<ServiceKey, ClientData> fromMessage(DistroProto.Resync resync) {
        BucketSums held = resync.getHeldCount() == 0 ? null : BucketSums.of(Messages.unboxed(resync.getHeldList()));
        return new Resync<>(sender, incarnation, buckets(resync.getBucketsList()), resync.getOrphans(), held);
    }

    private BucketSync<ServiceKey, ClientData> fromMessage(DistroProto.BucketSync sync) {
        return new BucketSync<>(
                sender,
                incarnation,
                sync.getSequence(),
                sync.getAsOf(),
                buckets(sync.getEmptyList()),
                sync.getPartList().stream().map(this::fromMessage).toList());
    }

    private Sync<ServiceKey, ClientData> fromMessage(DistroProto.Sync sync) {
        return new Sync<>(
                sender,
                incarnation,
                sync.getSequence(),
                sync.getUpdateList().stream().map(this::fromMessage).toList());
    }

    private SyncAck<ServiceKey, ClientData> fromMessage(DistroProto.SyncAck ack) {
        return new SyncAck<>(
                sender,
                incarnation,
                ack.getOfIncarnation(),
                ack.getSequence(),
                ack.getWantList().stream().map(this::fromMessage).toList(),
                ack.getUnreadable(),
                ack.getAppliedMillis());
    }

    private static Buckets buckets(List<Long> words) {
        return Buckets.ofWords(Messages.unboxed(words));
    }

    private DistroProto.BucketPart toMessage(BucketPart<ServiceKey, ClientData> part) {
        var out = DistroProto.BucketPart.newBuilder()
                .setBucket(part.bucket())
                .setAsOf(part.asOf())
                .setIndex(part.index())
                .setCount(part.count())
                .setHeldSum(part.heldSum());
        part.updates().forEach(update -> out.addUpdate(toMessage(update)));
        for (Orphaned orphan : part.orphans()) {
            out.addOrphan(DistroProto.Orphaned.newBuilder()
                    .setClient(orphan.client().value())
                    .setLeftMillis(orphan.leftMillis()));
        }
        return out.build();
    }

    private BucketPart<ServiceKey, ClientData> fromMessage(DistroProto.BucketPart part) {
        return new BucketPart<>(
                part.getBucket(),
                part.getAsOf(),
                part.getIndex(),
                part.getCount(),
                part.getUpdateList().stream().map(this::fromMessage).toList(),
                part.getOrphanList().stream()
                        .map(orphan -> new Orphaned(new ClientId(orphan.getClient()), orphan.getLeftMillis()))
                        .toList(),
                part.getHeldSum());
    }

    private DistroProto.Want toMessage(RecordRequest want) {
        var out = DistroProto.Want.newBuilder().setClient(want.client().value());
        if (want.held() != null) {
            out.setHeld(toMessage(want.held()));
        }
        return out.build();
    }

    private RecordRequest fromMessage(DistroProto.Want want) {
        return new RecordRequest(new ClientId(want.getClient()), want.hasHeld() ? fromMessage(want.getHeld()) : null);
    }

    private DistroProto.Update toMessage(RecordUpdate<ServiceKey, ClientData> update) {
        if (update instanceof RecordUpdate.Whole<ServiceKey, ClientData> whole) {
            DistroRecord<ClientData> record = whole.record();
            var out = update(WHOLE, record.client(), record.owner(), record.ownerIncarnation(), record.version())
                    .setKind(KINDS.indexOf(record.kind()))
                    .setCause(number(record.cause()));
            if (record.data() != null) {
                addPublications(out, record.data());
            }
            return out.build();
        }
        if (update instanceof RecordUpdate.Chunk<ServiceKey, ClientData> chunk) {
            var out = update(CHUNK, chunk.client(), chunk.owner(), chunk.ownerIncarnation(), chunk.version())
                    .setKind(KINDS.indexOf(chunk.kind()))
                    .setCause(number(chunk.cause()))
                    .setIndex(chunk.index())
                    .setCount(chunk.count())
                    .setSum(chunk.sum());
            if (chunk.base() != null) {
                out.setBase(toMessage(chunk.base()));
            }
            addPublications(out, chunk.puts());
            for (ServiceKey service : chunk.removed()) {
                out.addRemoved(DistroProto.ServiceKey.newBuilder()
                        .setNamespace(service.namespace())
                        .setGroup(service.group())
                        .setName(service.name()));
            }
            return out.build();
        }
        if (update instanceof RecordUpdate.Reference<ServiceKey, ClientData> reference) {
            return update(
                            REFERENCE,
                            reference.client(),
                            reference.owner(),
                            reference.ownerIncarnation(),
                            reference.version())
                    .setSum(reference.sum())
                    .setSetAside(reference.setAside())
                    .build();
        }
        throw new IllegalStateException("update of no known form: " + update);
    }

    private DistroProto.Update.Builder update(
            int form, ClientId client, NodeId owner, long ownerIncarnation, Version version) {
        return DistroProto.Update.newBuilder()
                .setForm(form)
                .setClient(client.value())
                .setOwner(id(owner))
                .setOwnerIncarnation(ownerIncarnation)
                .setVersion(toMessage(version));
    }

    private RecordUpdate<ServiceKey, ClientData> fromMessage(DistroProto.Update update) {
        ClientId client = new ClientId(update.getClient());
        ClientKind kind = Messages.constant("kind of client", KINDS, update.getKind());
        NodeId owner = node(update.getOwner());
        long ownerIncarnation = update.getOwnerIncarnation();
        Version version = fromMessage(update.getVersion());
        ClientData data = data(update.getPublicationList());
        return switch (update.getForm()) {
            case WHOLE -> {
                Cause cause = cause(update.getCause(), data.publications().isEmpty() ? Cause.OMITTED : Cause.HEARTBEAT);
                yield new RecordUpdate.Whole<>(new DistroRecord<>(
                        client, kind, owner, ownerIncarnation, version, cause.ofLife() ? data : null, cause));
            }
            case CHUNK ->
                new RecordUpdate.Chunk<>(
                        client,
                        kind,
                        owner,
                        ownerIncarnation,
                        version,
                        cause(update.getCause(), Cause.HEARTBEAT),
                        update.hasBase() ? fromMessage(update.getBase()) : null,
                        update.getIndex(),
                        update.getCount(),
                        data,
                        update.getRemovedList().stream()
                                .map(key -> service(key.getNamespace(), key.getGroup(), key.getName()))
                                .toList(),
                        update.getSum());
            case REFERENCE ->
                new RecordUpdate.Reference<>(
                        client, owner, ownerIncarnation, version, update.getSum(), update.getSetAside());
            default -> throw new DecodeException("form of an update: " + update.getForm() + " (expected: 0..2)");
        };
    }

    private static void addPublications(DistroProto.Update.Builder update, ClientData data) {
        data.publications().forEach((service, publication) -> {
            var out = DistroProto.Publication.newBuilder()
                    .setNamespace(service.namespace())
                    .setGroup(service.group())
                    .setName(service.name());
            for (InstanceBytes instance : publication.instances()) {
                // Not copied, because nobody modifies an instance's JSON.
                out.addInstance(UnsafeByteOperations.unsafeWrap(instance.json()));
            }
            update.addPublication(out);
        });
    }

    private ClientData data(List<DistroProto.Publication> publications) {
        ClientData data = ClientData.EMPTY;
        for (DistroProto.Publication each : publications) {
            ServiceKey service = service(each.getNamespace(), each.getGroup(), each.getName());
            data = data.with(service, publication(service, each.getInstanceList()));
        }
        return data;
    }

    private Publication publication(ServiceKey service, List<ByteString> texts) {
        String groupedName = service.groupedName();
        List<InstanceBytes> instances = new ArrayList<>(texts.size());
        for (ByteString text : texts) {
            byte[] json = text.toByteArray();
            try {
                instances.add(InstanceBytes.encoded(shared.instance(InstanceText.read(json, groupedName)), json));
            } catch (MalformedBodyException e) {
                throw new DecodeException("instance of " + service + ": " + e.getMessage());
            }
        }
        return Publication.of(instances);
    }

    private ServiceKey service(String namespace, String group, String name) {
        return new ServiceKey(shared.text(namespace), shared.text(group), shared.text(name));
    }

    private DistroProto.Version toMessage(Version version) {
        return DistroProto.Version.newBuilder()
                .setContentTime(version.contentTime())
                .setRenewedTime(version.renewedTime())
                .setTimeouts(version.timeouts())
                .setWriter(id(version.writer()))
                .setWriterIncarnation(version.writerIncarnation())
                .build();
    }

    private Version fromMessage(DistroProto.Version version) {
        return new Version(
                version.getContentTime(),
                version.getRenewedTime(),
                version.getTimeouts(),
                node(version.getWriter()),
                version.getWriterIncarnation());
    }

    /** Omits the id if it is the sender's, as it is in most records. */
    private String id(NodeId node) {
        return node.equals(sender) ? "" : node.value();
    }

    private NodeId node(String id) {
        return id.isEmpty() ? sender : new NodeId(shared.text(id));
    }

    private static int number(Cause cause) {
        int number = CAUSES.indexOf(cause);
        if (number < 0) {
            throw new IllegalArgumentException("cause: " + cause + " (expected: one that a record may have)");
        }
        return number;
    }

    /** A newer member may send an unknown cause. The publications then show whether the client is alive. */
    private static Cause cause(int number, Cause otherwise) {
        return number < 0 || number >= CAUSES.size() ? otherwise : CAUSES.get(number);
    }
}
