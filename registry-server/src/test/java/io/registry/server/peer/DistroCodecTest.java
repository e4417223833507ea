package io.registry.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.message.DistroMessage;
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
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.member.PeerBytes;
import io.registry.server.schema.DistroProto;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replication messages, as bytes and back. */
@Tag("replication")
class DistroCodecTest {

    private static final NodeId SENDER = new NodeId("node-1");
    private static final long INCARNATION = 7;
    private static final ServiceKey ORDERS = new ServiceKey("public", "DEFAULT_GROUP", "orders");

    private final DistroCodec codec = new DistroCodec(SENDER, INCARNATION, new InstanceInterner());

    static IntStream kinds() {
        return IntStream.range(0, RandomMessages.KINDS);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void everyMessageIsReadAsItWasWritten(int kind) throws MalformedMessageException {
        RandomMessages messages = new RandomMessages(1, SENDER, INCARNATION);
        for (int i = 0; i < 200; i++) {
            DistroMessage<ServiceKey, ClientData> message = messages.next(kind);

            DistroMessage<ServiceKey, ClientData> read = decode(encode(message));

            assertThat(read).isEqualTo(message);
            assertThat(read.toString()).as("instances and orders too").isEqualTo(message.toString());
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void unknownFieldsAreSkipped(int kind) throws Exception {
        RandomMessages messages = new RandomMessages(3, SENDER, INCARNATION);
        for (int i = 0; i < 50; i++) {
            DistroMessage<ServiceKey, ClientData> message = messages.next(kind);
            byte[] more =
                    withMore(DistroProto.Message.parseFrom(encode(message))).toByteArray();

            assertThat(decode(more)).isEqualTo(message);
        }
    }

    @Test
    void aDigestKeepsTheTimeOfItsSnapshot() throws MalformedMessageException {
        DistroMessage<ServiceKey, ClientData> digest = new DistroMessage.Digest<>(
                SENDER, INCARNATION, NodeState.READY, false, 1, BucketSums.ZERO, Buckets.NONE, Long.MAX_VALUE);

        assertThat(decode(encode(digest))).isEqualTo(digest);
    }

    @Test
    void theTimeOfAnAcknowledgementIsKept() throws MalformedMessageException {
        var ack = new DistroMessage.SyncAck<ServiceKey, ClientData>(SENDER, INCARNATION, 1, 2, List.of(), false, -3);

        assertThat(decode(encode(ack))).isEqualTo(ack);
    }

    @Test
    void theChecksumsOfAReloadAreKept() throws MalformedMessageException {
        BucketSums held = BucketSums.of(new Random(6).longs(Buckets.COUNT).toArray());
        var request = new DistroMessage.Resync<ServiceKey, ClientData>(SENDER, INCARNATION, Buckets.ALL, true, held);
        var part = new DistroMessage.BucketPart<ServiceKey, ClientData>(7, 1, 0, 1, List.of(), List.of(), held.of(7));
        var reply = new DistroMessage.BucketSync<>(SENDER, INCARNATION, 1, 1, Buckets.NONE, List.of(part));

        assertThat(decode(encode(request))).isEqualTo(request);
        assertThat(decode(encode(reply))).isEqualTo(reply);
    }

    /** An owner of another version may show more of an instance: what it shows is kept, and so is its sum. */
    @Test
    void instanceJsonKeepsItsOwnersBytes() throws MalformedMessageException {
        Instance instance =
                Instance.builder("10.0.0.1", 80).metadata("zone", "a").build();
        String text = new String(InstanceBytes.of(instance, ORDERS).json(), StandardCharsets.UTF_8);
        byte[] more =
                text.replace("\"healthy\"", "\"color\":\"blue\",\"healthy\"").getBytes(StandardCharsets.UTF_8);
        ClientData data = ClientData.EMPTY.with(ORDERS, InstanceBytes.encoded(instance, more));

        ClientData read = data(decode(encode(sync(data))));

        assertThat(read.contentSum()).isEqualTo(data.contentSum());
        InstanceBytes kept =
                Objects.requireNonNull(read.about(ORDERS)).instances().get(0);
        assertThat(kept.json()).isEqualTo(more);
        assertThat(kept.instance()).isEqualTo(instance);
    }

    /** Otherwise a record that is sent again would take its heap twice, first in its chunks and then in the store. */
    @Test
    void aCopyOfWhatTheMemberHasSharesItsMemoryAsSoonAsItIsDecoded() throws MalformedMessageException {
        Instance derived = Instance.builder("10.0.0.1", 80)
                .metadata("methods", "x".repeat(1_000))
                .build();
        for (Instance instance : List.of(derived, derived.withId(derived.shownId(ORDERS.groupedName())))) {
            ServiceKey service = instance.id().isEmpty() ? new ServiceKey("public", "DEFAULT_GROUP", "stock") : ORDERS;
            InstanceBytes held = InstanceBytes.of(instance, service);

            ClientData read = data(decode(encode(sync(ClientData.EMPTY.with(service, held)))));

            InstanceBytes copy =
                    Objects.requireNonNull(read.about(service)).instances().get(0);
            assertThat(copy.json()).isSameAs(held.json());
            assertThat(copy.instance().metadata()).isSameAs(held.instance().metadata());
            assertThat(copy.instance()).isEqualTo(derived);
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void messagesHaveTheRecordedBytes(int kind) throws IOException {
        RandomMessages messages = new RandomMessages(1, SENDER, INCARNATION);
        Hasher hash = Hashing.sha256().newHasher();

        for (int i = 0; i < 200; i++) {
            hash.putBytes(encode(messages.next(kind)));
        }

        assertThat(hash.hash().toString())
                .isEqualTo(PeerBytes.recorded("distro-sha256").get(kind));
    }

    @Test
    void aPartOfAnInstanceIsRefused() {
        ClientData data = ClientData.EMPTY.with(
                ORDERS,
                InstanceBytes.encoded(
                        Instance.of("10.0.0.1", 80), "{\"ip\":\"10.0.0.1\"".getBytes(StandardCharsets.UTF_8)));

        assertThatThrownBy(() -> decode(encode(sync(data))))
                .isInstanceOfSatisfying(
                        MalformedMessageException.class,
                        e -> assertThat(e.sequence())
                                .as("its number can be read, and so be answered")
                                .hasValue(1))
                .hasMessageContaining("instance of public@@DEFAULT_GROUP@@orders");
    }

    @Test
    void unknownCauseDecodesAsALiveRecordOrATombstone() throws Exception {
        ClientData orders = ClientData.EMPTY.with(ORDERS, InstanceBytes.of(Instance.of("10.0.0.1", 80), ORDERS));

        DistroRecord<ClientData> living = record(decode(withCause(99, encode(sync(orders)))));
        DistroRecord<ClientData> gone = record(decode(withCause(99, encode(sync(ClientData.EMPTY)))));

        assertThat(living.data()).isEqualTo(orders);
        assertThat(gone.isTombstone()).isTrue();
    }

    private static byte[] withCause(int cause, byte[] sync) throws InvalidProtocolBufferException {
        var message = DistroProto.Message.parseFrom(sync).toBuilder();
        message.getSyncBuilder().getUpdateBuilder(0).setCause(cause);
        return message.build().toByteArray();
    }

    @Test
    void aSyncThatDoesNotParseStillYieldsItsSequenceNumber() throws InvalidProtocolBufferException {
        var message = DistroProto.Message.parseFrom(encode(sync(ClientData.EMPTY))).toBuilder();
        message.getSyncBuilder().getUpdateBuilder(0).clearVersion();

        assertThatThrownBy(() -> decode(message.buildPartial().toByteArray()))
                .isInstanceOfSatisfying(
                        MalformedMessageException.class,
                        e -> assertThat(e.sequence()).hasValue(1))
                .hasMessageContaining("sync.update[0].version");
    }

    @Test
    void anUnknownKindIsRefused() {
        assertThatThrownBy(() -> decode(new byte[] {6 << 3 | 2, 0}))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessage("kind of message: 6 (expected: 1..5)");
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @Tag("slow")
    void bytesThatAreCutOffAreRefusedOrAreAMessage(int kind) {
        RandomMessages messages = new RandomMessages(4, SENDER, INCARNATION);
        for (int i = 0; i < 10; i++) {
            byte[] bytes = encode(messages.next(kind));
            for (int length = 0; length < bytes.length; length++) {
                assertReadOrRefused(Arrays.copyOf(bytes, length));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void bytesThatAreDamagedAreRefusedOrAreAMessage(int kind) {
        RandomMessages messages = new RandomMessages(5, SENDER, INCARNATION);
        Random random = new Random(5);
        for (int i = 0; i < 300; i++) {
            byte[] bytes = encode(messages.next(kind));
            for (int j = random.nextInt(4); j >= 0; j--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            assertReadOrRefused(bytes);
        }
    }

    /** A length of two gigabytes is refused before anything is set aside for it. */
    @Test
    void lengthBeyondTheMessageIsRejected() {
        byte[] claim = {4 << 3 | 2, (byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff, 7};

        assertThatThrownBy(() -> decode(claim))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageStartingWith("message: malformed");
    }

    private void assertReadOrRefused(byte[] bytes) {
        assertThatCode(() -> {
                    try {
                        decode(bytes);
                    } catch (MalformedMessageException e) {
                        assertThat(e.getMessage()).isNotEmpty();
                    }
                })
                .doesNotThrowAnyException();
    }

    private byte[] encode(DistroMessage<ServiceKey, ClientData> message) {
        return codec.encode(0, message, 0);
    }

    private DistroMessage<ServiceKey, ClientData> decode(byte[] bytes) throws MalformedMessageException {
        return codec.decode(bytes, 0, bytes.length);
    }

    private static DistroMessage<ServiceKey, ClientData> sync(ClientData data) {
        Version stamp = new Version(1, 1, 0, SENDER, INCARNATION);
        return new DistroMessage.Sync<>(
                SENDER,
                INCARNATION,
                1,
                List.of(new RecordUpdate.Whole<>(new DistroRecord<>(
                        new ClientId("client"),
                        ClientKind.CONNECTION,
                        SENDER,
                        INCARNATION,
                        stamp,
                        data,
                        Cause.PUBLISHED))));
    }

    private static ClientData data(DistroMessage<ServiceKey, ClientData> message) {
        return Objects.requireNonNull(record(message).data());
    }

    private static DistroRecord<ClientData> record(DistroMessage<ServiceKey, ClientData> message) {
        RecordUpdate<ServiceKey, ClientData> update =
                ((DistroMessage.Sync<ServiceKey, ClientData>) message).updates().get(0);
        return ((RecordUpdate.Whole<ServiceKey, ClientData>) update).record();
    }

    private static Message withMore(Message message) {
        Message.Builder more = message.toBuilder();
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            FieldDescriptor each = field.getKey();
            if (each.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                continue;
            }
            if (each.isRepeated()) {
                for (int i = 0; i < message.getRepeatedFieldCount(each); i++) {
                    more.setRepeatedField(each, i, withMore((Message) message.getRepeatedField(each, i)));
                }
            } else {
                more.setField(each, withMore((Message) field.getValue()));
            }
        }
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addVarint(300)
                .addFixed32(1)
                .addFixed64(2)
                .addLengthDelimited(ByteString.copyFromUtf8("more"))
                .build();
        return more.setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(100, field).build())
                .build();
    }
}
