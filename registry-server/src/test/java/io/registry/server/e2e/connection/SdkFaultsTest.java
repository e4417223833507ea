package io.registry.server.e2e.connection;

import static io.registry.server.testkit.NamingClient.instance;
import static io.registry.server.testkit.WireAssert.ok;
import static io.registry.server.testkit.WireAssert.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** What the server sends to Nacos's SDKs in other languages, so that they do not run into faults of their own. */
@ExtendWith(SharedServer.class)
@Tag("protocols")
@Tag("slow")
class SdkFaultsTest {

    private static final String JAVA = "Nacos-Java-Client:v2.5.1";
    private static final String GO = "Nacos-Go-Client:v2.3.5";
    private static final String PYTHON = "Nacos-Python-Client:v3.2.0";
    private static final String CSHARP = "Nacos-CSharp-Client:v1.3.10";
    private static final String MOVE = "/v3/admin/core/loader/reloadClient";
    private static final String PASSWORD = "not-a-real-password";
    private static final Duration SOON = Duration.ofSeconds(20);

    private final TestServer server;

    SdkFaultsTest(TestServer server) {
        this.server = server;
    }

    /** These clients declare {@code tag} as a boolean, and reject the whole response if it holds a string. */
    @ParameterizedTest
    @ValueSource(strings = {GO, PYTHON})
    void aTaggedTextComesWithoutItsTag(String version) {
        String group = Unique.name("G");
        // The server encodes a long text once for all its readers.
        String text = "blue\n".repeat(1_000);
        try (ConfigClient java = new ConfigClient(connect(server, JAVA), group, "");
                ConfigClient other = new ConfigClient(connect(server, version), group, "")) {
            ok("ConfigPublishResponse", java.publish("a", "plain"));
            ok("ConfigPublishResponse", java.publish("a", text, "additionMap", Map.of("tag", "blue")));
            assertThat(java.query("a").text("tag")).isEqualTo("blue");

            Message response = other.query("a");

            assertThat(response.body().propertyNames()).doesNotContain("tag");
            assertThat(response.text("content")).isEqualTo(text);
            assertThat(java.query("a").text("tag")).isEqualTo("blue");
        }
    }

    /** Without a target, Go's client only checks the health of its connection, and stays. It skips an unknown one. */
    @Test
    void goIsAskedToMoveWithATargetThatItDoesNotKnow() {
        try (SdkConnection go = connect(server, GO)) {
            String id = go.check().text("connectionId");

            server.http().post(MOVE, "connectionId", id).ok();
            Message anywhere = go.awaitPush("ConnectResetRequest");
            server.http()
                    .post(MOVE, "connectionId", id, "redirectAddress", "127.0.0.2:8848")
                    .ok();
            Message named = go.awaitPush("ConnectResetRequest");

            assertThat(anywhere.body().path("serverIp").asString("")).endsWith(".invalid");
            assertThat(anywhere.text("serverPort")).containsOnlyDigits();
            assertThat(named.text("serverIp")).isEqualTo("127.0.0.2");
        }
    }

    /** C#'s client gives its batch the type of a subscription, and cannot parse a {@code BatchInstanceResponse}. */
    @Test
    void aBatchWithTheTypeOfASubscriptionIsRegistered() {
        String service = Unique.name("svc");
        try (NamingClient client = naming(connect(server, CSHARP))) {
            ok("SubscribeServiceResponse", client.subscribe(service));

            Message response = csharpBatch(client, service, instance("127.0.0.1", 1), instance("127.0.0.1", 2));

            assertThat(client.query(service).addresses()).containsExactlyInAnyOrder("127.0.0.1:1", "127.0.0.1:2");
            ok("InstanceResponse", response);
            client.awaitNotify(service, push -> push.hosts().size() == 2);
            refused("SubscribeServiceResponse", 400, csharpBatch(client, service, instance("127.0.0.1", 70_000)));
        }
    }

    @Test
    void suchABatchNeedsThePermissionToRegister() {
        try (TestServer own = TestServer.start("--registry.access.mode=required")) {
            Http admin = own.http();
            admin.post("/v3/auth/user", "username", "reader", "password", PASSWORD)
                    .ok();
            admin.post("/v3/auth/role", "username", "reader", "role", "readers").ok();
            admin.post("/v3/auth/permission", "role", "readers", "resource", "public:*:*", "action", "r")
                    .ok();
            String login = admin.post("/v3/auth/user/login", "username", "reader", "password", PASSWORD)
                    .ok();
            Map<String, String> headers = Map.of(
                    "accessToken",
                    new JsonMapper().readTree(login).required("accessToken").asString());
            String body = """
                    {"namespace":"public","groupName":"G","serviceName":"svc",%s}""";
            String batch = """
                    "type":"batchRegisterInstance","instances":[{"ip":"127.0.0.1","port":1}]""";

            try (SdkConnection reader = connect(own, CSHARP)) {
                ok(
                        "SubscribeServiceResponse",
                        reader.request("SubscribeServiceRequest", body.formatted("\"subscribe\":true"), headers));
                assertThat(reader.request("SubscribeServiceRequest", body.formatted(batch), headers)
                                .errorCode())
                        .isEqualTo(403);
            }
        }
    }

    /** After a reconnect, C#'s client leaves the former connection open, and still answers on its stream. */
    @Test
    void aConnectionThatCsharpHasLeftEndsWithItsInstances() {
        try (TestServer own = TestServer.start(
                        "--registry.connection.idle-probe-after=2s",
                        "--registry.connection.idle-check-interval=200ms",
                        "--registry.connection.probe-wait=1s");
                NamingClient left = naming(connect(own, CSHARP));
                NamingClient current = naming(connect(own, CSHARP))) {
            ok("InstanceResponse", left.register("svc", "127.0.0.1", 1));
            ok("InstanceResponse", current.register("svc", "127.0.0.1", 2));

            // A connection in use has pauses between its requests too, so it must outlast the first probes.
            left.connection().awaitPush("ClientDetectionRequest");
            left.connection().awaitPush("ClientDetectionRequest");
            Await.until(
                    "only the connection that sends requests has an instance",
                    SOON.plusSeconds(15),
                    () -> current.query("svc").addresses().equals(List.of("127.0.0.1:2")));

            assertThat(left.connection().awaitEnd(SOON).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    /** C#'s client does not wait for its setup. After a single 301 it goes on working, but never reconnects again. */
    @Test
    void aRequestThatOvertakesItsSetupIsServed() {
        try (SdkConnection connection = SdkConnection.open(server.port())) {
            connection.check();
            CompletableFuture<Message> early = connection.requestAsync("HealthCheckRequest", "{}");
            // The server reads the calls of a connection in order, so it now has the early one.
            connection.check();

            connection.setup("{\"clientVersion\":\"" + CSHARP + "\",\"labels\":{}}");

            ok("HealthCheckResponse", early.join());
        }
    }

    @Test
    void aRequestWhoseSetupNeverComesIsRefused() {
        try (SdkConnection connection = SdkConnection.open(server.port())) {
            connection.check();

            refused("ErrorResponse", 301, connection.healthCheck());
        }
    }

    private static Message csharpBatch(NamingClient client, String service, Object... instances) {
        return client.send(
                "SubscribeServiceRequest", service, "type", "batchRegisterInstance", "instances", List.of(instances));
    }

    private static NamingClient naming(SdkConnection connection) {
        return new NamingClient(connection, NamingClient.NAMESPACE, NamingClient.GROUP);
    }

    private static SdkConnection connect(TestServer server, String version) {
        SdkConnection connection = SdkConnection.open(server.port());
        connection.setup("""
                {"clientVersion":"%s","labels":{"app_Vipserver-Tag":"blue"},"abilityTable":{}}""".formatted(version));
        connection.awaitPush("SetupAckRequest");
        return connection;
    }
}
