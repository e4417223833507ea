package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configuration, as clients on connections and over HTTP meet it, on a cluster of three. */
@Tag("configuration")
class ConfigClusterIT {

    private static final Duration SOON = Duration.ofSeconds(15);
    private static final String CHANGE = "ConfigChangeNotifyRequest";
    private static final String MD5_OF_KV = "5a8a83c40ada249c61f6b20210c9448c";

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.fork(3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Message ask(SdkConnection connection, String type, String fields) {
        return connection.request(type, "{\"headers\":{}," + fields + ",\"module\":\"config\"}");
    }

    private static String entry(String dataId, String tenant) {
        return "\"dataId\":\"" + dataId + "\",\"group\":\"G\",\"tenant\":\"" + tenant + "\"";
    }

    private static Message publish(SdkConnection connection, String dataId, String text, String more) {
        return ask(connection, "ConfigPublishRequest", entry(dataId, "") + ",\"content\":\"" + text + "\"" + more);
    }

    private static Message query(SdkConnection connection, String dataId, String tenant) {
        return ask(connection, "ConfigQueryRequest", entry(dataId, tenant));
    }

    private static Message listen(SdkConnection connection, String dataId, String tenant, String md5) {
        return ask(
                connection,
                "ConfigBatchListenRequest",
                "\"listen\":true,\"configListenContexts\":[{" + entry(dataId, tenant) + ",\"md5\":\"" + md5 + "\"}]");
    }

    private static Http http(int node) {
        return cluster.node(node).http();
    }

    @Test
    void anEntryIsReadAsItWasWrittenUnderAllNamesOfTheDefaultNamespace() {
        try (SdkConnection client = SdkConnection.register(cluster.node(0).port())) {
            Message absent = query(client, "basic", "");
            assertThat(absent.type()).isEqualTo("ConfigQueryResponse");
            assertThat(absent.errorCode()).as("it is nowhere [CFG-01]").isEqualTo(300);
            assertThat(absent.text("message")).isEqualTo("config data not exist");

            assertThat(publish(client, "basic", "k=v", ",\"additionMap\":{\"type\":\"properties\"}")
                            .resultCode())
                    .isEqualTo(200);

            for (String tenant : List.of("", "public")) {
                Message found = query(client, "basic", tenant);
                assertThat(found.text("content")).as("[CFG-02, CFG-04, CFG-16]").isEqualTo("k=v");
                assertThat(found.text("md5")).isEqualTo(MD5_OF_KV);
                assertThat(found.text("contentType")).isEqualTo("properties");
            }
            assertThat(query(client, "basic", "other").errorCode())
                    .as("another namespace [CFG-06]")
                    .isEqualTo(300);
            Await.until(
                    "another member has applied it",
                    SOON,
                    () -> http(1).get("/v2/cs/config", "dataId", "basic", "group", "G")
                            .body()
                            .contains("\"data\":\"k=v\""));

            assertThat(ask(client, "ConfigRemoveRequest", entry("basic", "public"))
                            .resultCode())
                    .isEqualTo(200);
            assertThat(query(client, "basic", "").errorCode()).as("[CFG-15]").isEqualTo(300);
        }
    }

    @Test
    void listenerQueriesCoverAllMembers() {
        try (SdkConnection listener = SdkConnection.register(cluster.node(1).port())) {
            listen(listener, "queried", "asked", "old");
            CompletableFuture<String> poll = CompletableFuture.supplyAsync(() -> cluster.node(2)
                    .http()
                    .anonymous()
                    .header("Long-Pulling-Timeout", "19000")
                    .post("/v1/cs/configs/listener?Listening-Configs=polled%02G%02%02asked%01")
                    .body());
            Object[] entry = {"dataId", "queried", "group", "G", "tenant", "asked"};
            Await.until(
                    "the poll is shown",
                    SOON,
                    () -> http(0).get("/v1/cs/listener", "ip", "127.0.0.1", "tenant", "asked")
                            .ok()
                            .contains("{\"polled+G+asked\":\"\",\"queried+G+asked\":\"old\"}"));

            assertThat(http(0).get("/v1/cs/configs/listener", entry).ok())
                    .isEqualTo("{\"collectStatus\":200,\"lisentersGroupkeyStatus\":{\"127.0.0.1\":\"old\"}}");
            assertThat(http(0).get("/v3/admin/cs/config/listener", entry).ok())
                    .contains("{\"queryType\":\"config\",\"listenersStatus\":{\"127.0.0.1\":\"old\"}}");
            assertThat(http(0).get("/v3/admin/cs/listener", "ip", "127.0.0.1", "all", true)
                            .ok())
                    .contains("queried+G+asked");
            assertThat(List.of(
                            http(0).get("/v3/admin/cs/listener", "ip", "127.0.0.1")
                                    .ok(),
                            http(0).get("/v3/admin/cs/listener", "ip", "127.0.0.2", "all", true)
                                    .ok(),
                            http(0).get("/v3/admin/cs/listener", "ip", "127.0.0.1", "all", true, "aggregation", false)
                                    .ok()))
                    .noneMatch(body -> body.contains("queried"));

            http(2).post("/v1/cs/configs", "dataId", "polled", "group", "G", "tenant", "asked", "content", "x")
                    .ok();
            poll.join();
        }
    }

    @Test
    void aListenerOnAnotherMemberIsNotifiedOfEachChangeByTheNameThatItUses() {
        try (SdkConnection listener = SdkConnection.register(cluster.node(1).port());
                SdkConnection writer = SdkConnection.register(cluster.node(2).port())) {
            assertThat(listen(listener, "heard", "public", "").body().path("changedConfigs"))
                    .as("absent, and known as such [CFG-17]")
                    .isEmpty();

            publish(writer, "heard", "k=v", "");
            Message told = listener.awaitPush(CHANGE);

            assertThat(told.text("dataId")).isEqualTo("heard");
            assertThat(told.text("tenant")).as("[CFG-21]").isEqualTo("public");
            assertThat(told.body().has("content")).as("[CFG-23]").isFalse();
            assertThat(query(listener, "heard", "public").text("content"))
                    .as("the node that tells has the text [CFG-25, CFG-30]")
                    .isEqualTo("k=v");
            assertThat(listen(listener, "heard", "public", MD5_OF_KV).body().path("changedConfigs"))
                    .as("[CFG-19]")
                    .isEmpty();
            assertThat(listen(listener, "heard", "public", "other").body().path("changedConfigs"))
                    .as("[CFG-18]")
                    .hasSize(1);

            publish(writer, "heard", "k=v", "");
            ask(writer, "ConfigRemoveRequest", entry("heard", ""));

            listener.awaitPush(CHANGE);
            assertThat(query(listener, "heard", "").errorCode())
                    .as("the same text again is no change, the removal is one [CFG-24]")
                    .isEqualTo(300);
        }
    }

    @Test
    void aClientThatDoesNotAcknowledgeIsNotifiedAgainAndKeepsItsConnection() {
        try (SdkConnection listener = SdkConnection.register(cluster.node(0).port());
                SdkConnection writer = SdkConnection.register(cluster.node(0).port())) {
            List<Message> told = new ArrayList<>();
            listener.acks(SdkConnection.Acks.NONE);
            listen(listener, "deaf", "", "");
            publish(writer, "deaf", "k=v", "");
            told.add(listener.awaitPush(CHANGE));
            told.add(listener.awaitPush(CHANGE));

            assertThat(told).extracting(push -> push.text("requestId")).doesNotHaveDuplicates();
            assertThat(query(listener, "deaf", "").text("content"))
                    .as("[CFG-26]")
                    .isEqualTo("k=v");
        }
    }

    @Test
    void onlyOneConcurrentCreationSucceedsAcrossMembers() {
        List<CompletableFuture<Message>> answers = new ArrayList<>();
        List<SdkConnection> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                clients.add(SdkConnection.register(cluster.node(i).port()));
            }
            for (int i = 0; i < 21; i++) {
                answers.add(clients.get(i % 3)
                        .requestAsync(
                                "ConfigPublishRequest",
                                "{\"headers\":{}," + entry("raced", "") + ",\"content\":\"by " + i
                                        + "\",\"casMd5\":\"0\",\"module\":\"config\"}"));
            }
            List<Message> all = answers.stream().map(CompletableFuture::join).toList();

            assertThat(all.stream().filter(answer -> answer.resultCode() == 200))
                    .as("[CFG-14]")
                    .hasSize(1);
            assertThat(all.stream().filter(answer -> answer.resultCode() != 200))
                    .allSatisfy(answer -> assertThat(answer.text("message"))
                            .isEqualTo("Cas publish fail, server md5 may have changed."));
        } finally {
            clients.forEach(SdkConnection::close);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ConfigPublishRequest     | "dataId":"bad/id","group":"G","content":"x"     | Param check invalid:Param 'dataId' is illegal, illegal characters should not appear in the param. It is bad/id
            ConfigPublishRequest     | "dataId":"refused","group":"G","content":" "    | content is blank :
            ConfigPublishRequest     | "dataId":"refused","group":"G"                  | content is blank : null
            ConfigPublishRequest     | "dataId":"refused","group":"G","content":"x","additionMap":{"betaIps":"10.0.0"} | betaIps: 10.0.0
            ConfigPublishRequest     | "dataId":"refused","group":"G","content":"x","additionMap":{"tag":"t/"}         | tag: t/
            ConfigRemoveRequest      | "dataId":"refused","group":"G","tag":"t/"       | tag: t/
            ConfigQueryRequest       | "dataId":"refused"                              | group: missing
            ConfigPublishRequest     | "dataId":{},"group":"G"                         | body of ConfigPublishRequest
            """)
    void invalidRequestFailsInItsResponseTypeAndChangesNothing(String type, String fields, String text) {
        try (SdkConnection client = SdkConnection.register(cluster.node(0).port())) {
            publish(client, "refused", "before", "");

            Message answer = ask(client, type, fields);

            assertThat(answer.type()).isEqualTo(type.replace("Request", "Response"));
            assertThat(answer.errorCode()).isEqualTo(400);
            assertThat(answer.text("message")).startsWith(text);
            assertThat(query(client, "refused", "").text("content")).isEqualTo("before");
        }
    }

    @Test
    void aPollOverHttpIsAnsweredWhenAnotherMemberTakesAChange() {
        String separator = "\u0002";
        String listened = "polled" + separator + "G" + separator + "" + "\u0001";
        CompletableFuture<Response> polled = CompletableFuture.supplyAsync(
                () -> http(0).post("/v1/cs/configs/listener", "Listening-Configs", listened));
        Await.until("the change is told", SOON, () -> {
            // Each is another text, for the poll may begin only after the first.
            http(2).post("/v1/cs/configs", "dataId", "polled", "group", "G", "content", "at " + System.nanoTime())
                    .ok();
            return polled.isDone();
        });

        assertThat(polled.join().body()).as("[CFG-49, CFG-54]").isEqualTo("polled%02G%01\n");
    }

    @Test
    void acknowledgedWriteSurvivesARestartOfAllMembers() {
        http(0).post("/v1/cs/configs", "dataId", "kept", "group", "G", "content", "for good")
                .ok();

        cluster.nodes().forEach(node -> node.kill());
        cluster.nodes().forEach(node -> node.launch());
        cluster.nodes().forEach(node -> node.awaitReady());

        for (int i = 0; i < 3; i++) {
            assertThat(http(i).get("/v1/cs/configs", "dataId", "kept", "group", "G")
                            .ok())
                    .isEqualTo("for good");
        }
    }

    @Test
    @Tag("long")
    void acknowledgementOfTheNamingTypeEndsTheRepetitions() {
        try (ConfigClient client = ConfigClient.on(cluster.node(0), "acks")) {
            client.connection().acks(SdkConnection.Acks.NONE);
            client.listen("", "acknowledged", "ignored");
            client.publish("acknowledged", "x");
            client.connection()
                    .ack("NotifySubscriberResponse", client.awaitChange().text("requestId"));
            client.publish("ignored", "x");

            assertThat(List.of(client.awaitChange(), client.awaitChange(), client.awaitChange()))
                    .as("[CFG-27, CG-45]")
                    .allMatch(push -> push.text("dataId").equals("ignored"));
        }
    }

    @Test
    @Tag("long")
    void memberWithoutAMajorityDeniesNoEntryAndNotifiesWhenItHasOneAgain() {
        try (ConfigClient client = ConfigClient.on(cluster.node(0), "minority")) {
            Await.until("written", SOON, () -> client.publish("a", "new").resultCode() == 200);
            try {
                cluster.node(1).pause();
                cluster.node(2).pause();
                Await.until(
                        "the majority is missed",
                        SOON,
                        () -> client.query("absent").errorCode() != 300);

                assertThat(client.query("absent"))
                        .as("[CFG-39, CR-03]")
                        .extracting(Message::type, Message::errorCode)
                        .containsExactly("ConfigQueryResponse", 500);
                assertThat(client.listen("old", "a").body().path("changedConfigs"))
                        .isEmpty();
                try (ConfigClient other = ConfigClient.on(cluster.node(0), "minority")) {
                    assertThat(other.listen("old", "absent").body().path("changedConfigs"))
                            .as("a client would repeat the failing query without end [CR-02]")
                            .isEmpty();
                }
            } finally {
                cluster.heal();
            }
            assertThat(client.awaitChange().text("dataId")).isEqualTo("a");
            Await.until(
                    "a leader again", SOON, () -> client.publish("a", "newer").resultCode() == 200);
        }
    }
}
