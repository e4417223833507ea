package io.registry.server.core.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.event.Origin;
import io.registry.server.http.PeerJson;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PeerCommandCodecTest {

    private static final ServiceKey ORDERS = new ServiceKey("public", "DEFAULT_GROUP", "orders");
    private static final Origin CALLER = Origin.of(Origin.Protocol.HTTP, "10.0.0.9");
    private static final Instance INSTANCE =
            Instance.builder("10.0.0.1", 80).metadata("colour", "blue").build();

    private static final BucketSums SUMS =
            BucketSums.of(LongStream.range(-100, Buckets.COUNT - 100).toArray());
    private static final ServiceRecords.Entry ENTRY = new ServiceRecords.Entry(
            new ClientId("c1"), new NodeId("n1"), 3, new Version(5, 6, 1, new NodeId("n2"), 4), -7, 2, false);
    private static final ServiceRecords.Entry ORPHAN = new ServiceRecords.Entry(
            new ClientId("c2"), new NodeId("n3"), 1, new Version(0, 0, 0, new NodeId("n3"), 1), 0, 1, true);

    private static final Subscription SUBSCRIPTION = new Subscription(
            "1_10.0.0.1_5", true, ORDERS, "east,west", "10.0.0.1", 5, "Nacos-Java-Client:v2.5.1", "billing");

    static Stream<PeerCommand> commands() {
        return Stream.of(
                new PeerCommand.Register(CALLER, ORDERS, INSTANCE),
                new PeerCommand.Register(
                        new Origin(Origin.Protocol.GRPC, "10.0.0.9", "ops", new NodeId("n2")), ORDERS, INSTANCE),
                new PeerCommand.Deregister(CALLER, ORDERS, "10.0.0.1", 80),
                new PeerCommand.Heartbeat(CALLER, ORDERS, "10.0.0.1", 80, null),
                new PeerCommand.Heartbeat(CALLER, ORDERS, "10.0.0.1", 80, INSTANCE),
                new PeerCommand.Digest(ORDERS),
                new PeerCommand.AwaitSubscribers(ORDERS, new ClientId("1_10.0.0.1_5"), 7, Duration.ofSeconds(5)),
                new PeerCommand.AwaitSubscribers(ORDERS, new ClientId("1_10.0.0.1_5"), 0, Duration.ZERO),
                new PeerCommand.Load(),
                new PeerCommand.MigrateClients(0),
                new PeerCommand.MigrateClients(70_000),
                new PeerCommand.Records(ORDERS, Buckets.NONE),
                new PeerCommand.Records(ORDERS, Buckets.NONE.with(0).with(255)),
                new PeerCommand.Resync(Buckets.ALL),
                new PeerCommand.ListSubscriptions(SubscriptionFilter.of(ORDERS), null),
                new PeerCommand.ListSubscriptions(SubscriptionFilter.containing(ORDERS), SUBSCRIPTION),
                new PeerCommand.ListSubscriptions(SubscriptionFilter.ofClient("1_10.0.0.1_5"), null),
                new PeerCommand.Problems(),
                new PeerCommand.Invoke("f", "{}"));
    }

    /** A reply's bytes, and a check that they decode to what was encoded. */
    record Reply(Supplier<byte[]> bytes, Consumer<byte[]> assertDecodes) {}

    private static <R> Reply reply(PeerCall<?, R> call, R value) {
        PeerCommandCodec.ReplyFormat<R> format = call.replyFormat(new PeerJson());
        return new Reply(
                () -> format.encode(value),
                bytes -> assertThat(format.decode(bytes)).isEqualTo(value));
    }

    private static Reply refusal(ErrorCode code, String message) {
        return new Reply(
                () -> PeerCommandCodec.refusal(code, message),
                bytes -> assertThatThrownBy(() -> PeerCommandCodec.LOAD_REPLY.decode(bytes))
                        .hasMessage(message)
                        .isInstanceOfSatisfying(
                                RegistryException.class,
                                e -> assertThat(e.code()).isEqualTo(code)));
    }

    static Stream<Reply> replies() {
        return Stream.of(
                reply(PeerCall.FORWARD, new InstanceReply(3, 4, 10200, 5000, true)),
                refusal(ErrorCode.NOT_FOUND, "no"),
                reply(PeerCall.DIGEST, new ServiceDigest("00ff", 3, 2)),
                reply(
                        PeerCall.AWAIT_SUBSCRIBERS,
                        new SubscriberAcks(4, 2, List.of("10.0.0.3:80 billing", "10.0.0.4:80 billing"))),
                reply(PeerCall.LOAD, new MemberLoad(true, 90_000, 1.5, 0.25)),
                reply(PeerCall.MIGRATE_CLIENTS, new MemberLoad(false, 0, -1, -1)),
                reply(PeerCall.RECORDS, new ServiceRecords(BucketSums.ZERO, 0, 0, false, List.of())),
                reply(PeerCall.RECORDS, new ServiceRecords(SUMS, 3, 1, true, List.of(ENTRY, ORPHAN))),
                reply(PeerCall.RESYNC, 2),
                reply(PeerCall.LIST_SUBSCRIPTIONS, new Subscriptions(List.of(), false)),
                reply(PeerCall.LIST_SUBSCRIPTIONS, new Subscriptions(List.of(SUBSCRIPTION), true)),
                reply(
                        PeerCall.PROBLEMS,
                        List.of(new Problem(
                                Problem.Kind.MEMBER_DOWN,
                                Problem.Severity.WARNING,
                                "n2",
                                "Down.",
                                "Start it.",
                                9,
                                "",
                                Map.of()))));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void aCommandRoundTrips(PeerCommand command) {
        byte[] bytes = PeerCommandCodec.encode(command);

        assertThat(PeerCommandCodec.command(bytes)).isEqualTo(command);
    }

    @ParameterizedTest
    @MethodSource("replies")
    void aReplyRoundTrips(Reply reply) {
        byte[] bytes = reply.bytes().get();

        reply.assertDecodes().accept(bytes);
    }

    @Test
    void aProblemKeepsItsReasonAndValues() {
        Problem problem =
                Reason.CLOCK_BEHIND.warning("n2", Map.of("seconds", 7)).since(9);

        aReplyRoundTrips(reply(PeerCall.PROBLEMS, List.of(problem)));
    }

    @Test
    void commandsHaveTheRecordedBytes() throws IOException {
        assertThat(commands().map(PeerCommandCodec::encode).map(HexFormat.of()::formatHex))
                .containsExactlyElementsOf(PeerBytes.recorded("command"));
    }

    @Test
    void repliesHaveTheRecordedBytes() throws IOException {
        assertThat(replies().map(reply -> reply.bytes().get()).map(HexFormat.of()::formatHex))
                .containsExactlyElementsOf(PeerBytes.recorded("reply"));
    }

    @Test
    void everyKindOfCommandHasASample() {
        assertThat(commands().<Class<?>>map(Object::getClass))
                .containsAll(Stream.of(PeerCommand.class.getDeclaredClasses())
                        .filter(Class::isRecord)
                        .toList());
    }

    @Test
    void aKindThatThisServerDoesNotKnowIsRefusedWithItsNumber() {
        byte[] bytes = PeerCommandCodec.encode(new PeerCommand.Digest(ORDERS));
        bytes[1] = 77;

        assertThatThrownBy(() -> PeerCommandCodec.command(bytes))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining("kind of command: 77");
    }
}
