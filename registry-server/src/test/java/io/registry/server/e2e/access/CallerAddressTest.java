package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Envelope;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.testing.Loopback;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients in the west call through a trusted TCP proxy in the east. */
@Tag("access")
@Tag("node")
class CallerAddressTest {

    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final String PROXY = Loopback.has("127.1.0.200") ? "127.1.0.200" : "127.0.0.1";
    private static final String CLIENT = "127.2.0.9";
    private static final String EAST = "127.1.0.1";
    private static final String WEST = "127.2.0.1";
    private static final String GROUP = "DEFAULT_GROUP";

    private static TestServer server;
    private static Http admin;
    private static CutProxy proxy;
    private static NamingClient providers;

    @BeforeAll
    static void start() throws UnknownHostException {
        server = TestServer.start("--registry.access.trusted-proxies=" + PROXY);
        admin = server.http();
        proxy = CutProxy.from(InetAddress.getByName(PROXY), server.port());
        admin.put("/v3/admin/ns/zone", "name", "east", "networks", "127.1.0.0/16,127.0.0.1/32")
                .ok();
        admin.put("/v3/admin/ns/zone", "name", "west", "networks", "127.2.0.0/16")
                .ok();
        providers = NamingClient.on(server.port()).group(GROUP);
        providers.batch("stock", List.of(NamingClient.instance(EAST, 80), NamingClient.instance(WEST, 80)));
        admin.put("/v3/admin/ns/traffic", "serviceName", "stock", "nearby", true, "minInstances", 1)
                .ok();
    }

    @AfterAll
    static void stop() {
        providers.close();
        proxy.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "true, 127.2.0.9, 127.2.0.1",
        "true, ::ffff:127.2.0.9, 127.2.0.1",
        "true, pay-7, 127.1.0.1",
        "true, '', 127.1.0.1",
        "false, 127.2.0.9, 127.1.0.1"
    })
    void aDeclaredIpAddressChoosesTheZoneOnlyBehindATrustedProxy(boolean proxied, String declared, String shown) {
        assumeTrue(proxied || !PROXY.equals("127.0.0.1"), "needs a loopback address beside that of the proxy");
        int port = proxied ? proxy.port() : server.port();
        String hidden = shown.equals(EAST) ? WEST : EAST;
        Http http = Http.at("http://127.0.0.1:" + port);
        String list = "/nacos/v1/ns/instance/list";

        try (NamingClient client = connect(port, declared)) {
            assertThat(client.query("stock").addresses()).containsExactly(shown + ":80");
        }
        assertThat(http.get(list, "serviceName", "stock", "clientIP", declared).ok())
                .contains(shown)
                .doesNotContain(hidden);
        assertThat(http.header("X-Real-IP", declared)
                        .get(list, "serviceName", "stock")
                        .ok())
                .contains(shown)
                .doesNotContain(hidden);
    }

    @Test
    void listsAndExplanationsNameTheClient() {
        try (NamingClient client = connect(proxy.port(), CLIENT)) {
            client.subscribe("stock");
            new ConfigClient(client.connection(), GROUP, "").listen("", "listened");

            assertThat(admin.get("/v1/ns/service/subscribers", "serviceName", "stock")
                            .ok())
                    .contains(CLIENT)
                    .doesNotContain(PROXY);
            assertThat(admin.get("/v1/cs/configs/listener", "dataId", "listened", "group", GROUP)
                            .ok())
                    .contains(CLIENT)
                    .doesNotContain(PROXY);
            assertThat(admin.get(
                                    "/v3/admin/ns/explain",
                                    "serviceName",
                                    "stock",
                                    "ip",
                                    EAST,
                                    "port",
                                    80,
                                    "consumer",
                                    CLIENT)
                            .ok())
                    .contains("\"other-zone\"", "\"zone\":\"west\"", "\"ip\":\"" + CLIENT);
        }
    }

    @Test
    void theHistoryNamesTheClientAndTheAuditLogOnlyTheProxy() {
        String entry = Unique.name("written");
        try (NamingClient client = connect(proxy.port(), "127.2.0.77")) {
            assertThat(new ConfigClient(client.connection(), GROUP, "")
                            .publish(entry, "a=1")
                            .resultCode())
                    .isEqualTo(200);
        }

        assertThat(admin.get("/v1/cs/history", "search", "accurate", "dataId", entry, "group", GROUP)
                        .ok())
                .contains("\"srcIp\":\"127.2.0.77\"");
        Await.until("audited", WAIT, () -> audit().contains(entry));
        assertThat(audit()).contains("\"address\":\"" + PROXY).doesNotContain("127.2.0.77");
    }

    @Test
    @Tag("slow")
    void aForwardedPortDoesNotChooseTheText() {
        Http entry = admin.form("dataId", "pool", "groupName", GROUP, "grayName", "canary", "content", "gray");
        admin.post("/v1/cs/configs", "dataId", "pool", "group", GROUP, "content", "plain")
                .ok();

        entry.put("/v3/admin/cs/config/gray", "percent", 50).ok();
        assertThat(textsFromTwentyPorts()).hasSize(1);
        entry.put("/v3/admin/cs/config/gray", "addresses", "127.2.0.0/24").ok();
        assertThat(textsFromTwentyPorts()).containsExactly("gray");
    }

    @Test
    void aCutAtTheProxyLeavesTheListUntilTheProviderDeregisters() {
        String service = Unique.name("only");
        try (NamingClient before = connect(proxy.port(), "127.2.0.88")) {
            before.register(service, WEST, 80);
            assertThat(connections()).contains("127.2.0.88");
            proxy.drop();
            Await.until("disconnected", WAIT, () -> !connections().contains("127.2.0.88"));
        }
        assertThat(providers.query(service).addresses()).containsExactly(WEST + ":80");

        try (NamingClient after = connect(proxy.port(), "127.2.0.88")) {
            after.deregister(service, WEST, 80);
            assertThat(providers.query(service).addresses()).isEmpty();
        }
    }

    private static List<String> textsFromTwentyPorts() {
        return IntStream.range(40_000, 40_020)
                .mapToObj(port -> admin.header("X-Forwarded-For", CLIENT + ":" + port)
                        .get("/v1/cs/configs", "dataId", "pool", "group", GROUP)
                        .ok())
                .distinct()
                .toList();
    }

    private static String audit() {
        return admin.get("/v3/admin/core/ops/flight").ok();
    }

    private static String connections() {
        return admin.get("/v2/core/loader/current").ok();
    }

    private static NamingClient connect(int port, String declared) {
        SdkConnection connection = SdkConnection.open(port);
        connection.openStream();
        connection.send(Envelope.of("ConnectionSetupRequest", Map.of(), declared, SdkConnection.SETUP)
                .encoded());
        connection.awaitPush("SetupAckRequest");
        return new NamingClient(connection, NamingClient.NAMESPACE, GROUP);
    }
}
