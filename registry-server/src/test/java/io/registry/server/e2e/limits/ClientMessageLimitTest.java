package io.registry.server.e2e.limits;

import static io.registry.server.testkit.WireAssert.ok;
import static io.registry.server.testkit.WireAssert.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server sends no message that exceeds the limit of its client. */
@ExtendWith(SharedServer.class)
@Tag("limits")
@Tag("slow")
class ClientMessageLimitTest {

    private static final int TOO_LARGE = 50_311;
    private static final String SYNC = "NamingFuzzyWatchSyncRequest";
    private static final Duration SOON = Duration.ofSeconds(30);

    private static String declaring(String limit) {
        return SdkConnection.SETUP.replace("\"source\"", "\"maxMessageBytes\":\"" + limit + "\",\"source\"");
    }

    /** Connects a client that receives at most 64KB. */
    private static NamingClient small(TestServer server) {
        SdkConnection connection = SdkConnection.open(server.port());
        connection.setup(declaring("65536"));
        connection.awaitPush("SetupAckRequest");
        return new NamingClient(connection, NamingClient.NAMESPACE, NamingClient.GROUP);
    }

    /** Publishes instances of a little more than 8,000 bytes each. */
    private static void publish(NamingClient provider, String service, String ip, int count) {
        List<Map<String, Object>> instances = IntStream.rangeClosed(1, count)
                .mapToObj(port -> NamingClient.instance(ip, port, "metadata", Map.of("m", "x".repeat(8_000))))
                .toList();
        ok("BatchInstanceResponse", provider.batch(service, instances));
    }

    @Test
    void aClientThatDeclaresNoLimitHasThatOfNacosClient(TestServer server) {
        String service = Unique.name("huge");
        try (NamingClient first = NamingClient.on(server.port());
                NamingClient second = NamingClient.on(server.port())) {
            publish(first, service, "127.0.0.2", 650);
            publish(second, service, "127.0.0.3", 650);

            Message subscribed = refused("SubscribeServiceResponse", TOO_LARGE, first.subscribe(service));
            // Otherwise mass-loss protection would keep the list in the shared server.
            publish(first, service, "127.0.0.2", 0);
            publish(second, service, "127.0.0.3", 0);

            assertThat(subscribed.text("message"))
                    .matches("list of public@@" + NamingClient.GROUP + "@@" + service
                            + ": 10\\d{6} bytes \\(expected: at most 10485760, .*")
                    .contains(
                            "nacos.remote.client.grpc.maxinbound.message.size", "registry.limits.grpc-client-message");
        }
    }

    @Test
    void aListThatIsTooLargeIsRefusedButCanBeFilteredAndUnsubscribed(TestServer server) {
        String service = Unique.name("large");
        try (NamingClient provider = NamingClient.on(server.port());
                NamingClient consumer = small(server)) {
            publish(provider, service, "127.0.0.2", 9);

            refused("QueryServiceResponse", TOO_LARGE, consumer.query(service));
            assertThat(refused("SubscribeServiceResponse", TOO_LARGE, consumer.subscribe(service))
                            .text("message"))
                    .contains("at most 65536", "registry.max-message-bytes");
            ok("SubscribeServiceResponse", consumer.subscribe(service, "other"));
            assertThat(ok("SubscribeServiceResponse", consumer.unsubscribe(service, ""))
                            .hosts())
                    .isEmpty();
            assertThat(provider.query(service).hosts()).hasSize(9);
        }
    }

    @Test
    void aListThatGrowsTooLargeIsWithheldAndReportedUntilItFitsAgain(TestServer server) {
        String service = Unique.name("growing");
        String other = Unique.name("other");
        try (NamingClient provider = NamingClient.on(server.port());
                NamingClient consumer = small(server)) {
            consumer.subscribe(service);
            consumer.subscribe(other);

            publish(provider, service, "127.0.0.2", 9);

            Message waited = provider.send("AwaitSubscribersRequest", service, "timeoutMillis", 60_000);
            assertThat(waited.text("missingCount")).isEqualTo("1");
            consumer.register(other, "127.0.0.3", 80);
            consumer.awaitNotify(other, "127.0.0.3:80");
            Await.until("the problem", SOON, () -> problems(server).contains(service));
            assertThat(problems(server)).contains("list-too-large");

            publish(provider, service, "127.0.0.2", 7);

            consumer.awaitNotify(service, push -> push.hosts().size() == 7);
            assertThat(consumer.pushes().all("NotifySubscriberRequest"))
                    .noneMatch(push -> push.hosts().size() == 9);
            assertThat(consumer.pushes().all())
                    .extracting(Message::type)
                    .containsOnly("SetupAckRequest", "NotifySubscriberRequest");
        }
    }

    private static String problems(TestServer server) {
        return server.http().get("/v3/admin/core/state/problems").ok();
    }

    @Test
    void aPageOfNamesThatIsTooLargeIsRefusedAndAWatchOfThemArrivesInParts(TestServer server) {
        String group = Unique.name("names");
        try (NamingClient provider = NamingClient.on(server.port()).group(group);
                NamingClient consumer = small(server).group(group)) {
            // The names alone fit; their quotes and commas do not.
            for (int i = 1_000; i < 1_128; i++) {
                provider.register("n".repeat(506) + i, "127.0.0.2", 80);
            }

            assertThat(refused("ServiceListResponse", TOO_LARGE, consumer.list(1, 128))
                            .text("message"))
                    .contains("pageSize");
            ok("ServiceListResponse", consumer.list(1, 100));
            consumer.fuzzyWatch("public>>" + group + ">>*", "WATCH", true, List.of());

            // A part whose acknowledgement is late is sent again.
            consumer.pushes()
                    .await(
                            "the end of the sync",
                            push -> push.type().equals(SYNC)
                                    && push.text("syncType").equals("FINISH_FUZZY_WATCH_INIT_NOTIFY"));
            assertThat(consumer.pushes().all(SYNC)).hasSizeGreaterThanOrEqualTo(14);
        }
    }

    @Test
    void aConfigurationTextThatIsTooLargeIsRefused(TestServer server) {
        try (ConfigClient client = new ConfigClient(small(server).connection(), Unique.name("texts"), "")) {
            ok("ConfigPublishResponse", client.publish("large", "x".repeat(70_000)));

            assertThat(refused("ConfigQueryResponse", TOO_LARGE, client.query("large"))
                            .text("message"))
                    .contains("at most 65536");
            ok("ConfigRemoveResponse", client.ask("ConfigRemoveRequest", "large"));
        }
    }

    @Test
    void aCompressedTextCountsWithItsFullSize(TestServer server) {
        try (ConfigClient client =
                new ConfigClient(SdkConnection.openWithGzip(server.port()), Unique.name("texts"), "")) {
            client.connection().setup(declaring("65536"));
            client.connection().awaitPush("SetupAckRequest");
            ok("ConfigPublishResponse", client.publish("large", "x".repeat(70_000)));

            refused("ConfigQueryResponse", TOO_LARGE, client.query("large"));
            ok("ConfigRemoveResponse", client.ask("ConfigRemoveRequest", "large"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"65535", "268435457", "10MB"})
    void aSetupWithAnInvalidLimitIsRejected(String limit, TestServer server) {
        try (SdkConnection connection = SdkConnection.open(server.port())) {
            connection.setup(declaring(limit));

            Status end = connection.awaitEnd(SOON);

            assertThat(end.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(end.getDescription())
                    .isEqualTo("label maxMessageBytes: " + limit + " (expected: 65536..268435456)");
        }
    }
}
