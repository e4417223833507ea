package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.testing.Loopback;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Zones and traffic rules over HTTP and gRPC. The zones have networks that no other test calls from. */
@Tag("node")
@ExtendWith(SharedServer.class)
class TrafficApiTest {

    private static final String ZONE = "/v3/admin/ns/zone";
    private static final String TRAFFIC = "/v3/admin/ns/traffic";

    private final TestServer server;
    private final Http admin;
    private final String service = Unique.name("traffic");
    private final String grouped = NamingClient.GROUP + "@@" + service;

    TrafficApiTest(TestServer server) {
        this.server = server;
        this.admin = server.http();
    }

    @BeforeEach
    void setZones() {
        admin.put(ZONE, "name", "east", "networks", "127.61.0.0/16").ok();
        admin.put(ZONE, "name", "west", "networks", "127.62.0.0/16, fd00:62::/32")
                .ok();
    }

    @AfterEach
    void removeAll() {
        admin.delete(TRAFFIC, "serviceName", grouped).ok();
        admin.delete(ZONE, "name", "east").ok();
        admin.delete(ZONE, "name", "west").ok();
    }

    @Test
    void consumersGetTheZoneOfTheirAddressLabelOrParameter() {
        try (NamingClient provider = NamingClient.on(server.port());
                NamingClient byAddress = consumer("127.61.9.9", "");
                NamingClient byLabel = consumer("127.61.9.9", "\"app_zone\":\"west\",");
                NamingClient whole = consumer("127.61.9.9", "\"zone\":\"*\",")) {
            publish(provider, "127.61.0.1", "127.62.0.1");
            List.of(byAddress, byLabel, whole).forEach(each -> each.subscribe(service));

            admin.put(TRAFFIC, "serviceName", grouped, "nearby", true, "minInstances", 1)
                    .ok();

            byAddress.awaitNotify(service, "127.61.0.1:80");
            byLabel.awaitNotify(service, "127.62.0.1:80");
            assertThat(whole.query(service).toString()).contains("127.61.0.1", "127.62.0.1");
            for (String path : List.of("/v1/ns/instance/list", "/v2/ns/instance/list", "/v3/client/ns/instance/list")) {
                assertThat(admin.get(path, "serviceName", grouped, "zone", "west")
                                .ok())
                        .contains("127.62.0.1")
                        .doesNotContain("127.61.0.1");
                assertThat(admin.get(path, "serviceName", grouped).ok()).contains("127.61.0.1", "127.62.0.1");
            }

            assertThat(explain("127.62.0.1", "zone", "east"))
                    .contains(
                            "other-zone",
                            "The service's rule has nearby=true, the instance is in zone west, and zone east is large enough.");
        }
    }

    @Test
    void aClusterThatAZoneLacksCanBeSeen() {
        String ip = inTheEast("127.61.9.7");
        admin.put(TRAFFIC, "serviceName", grouped, "nearby", true, "minInstances", 1)
                .ok();
        try (NamingClient provider = NamingClient.on(server.port());
                NamingClient east = consumer(ip, "")) {
            provider.batch(
                    service,
                    List.of(
                            NamingClient.instance("127.61.0.1", 80),
                            NamingClient.instance("127.62.0.1", 80, "clusterName", "batch")));
            east.subscribe(service);

            assertThat(explain("127.62.0.1", "zone", "east"))
                    .contains("other-zone", "gRPC clients and our client are shown it");
            assertThat(explain("127.62.0.1", "consumer", ip))
                    .contains("zone east has no serving instance of cluster batch", "\"holds\":true");
            assertThat(admin.get(TRAFFIC + "/status", "serviceName", grouped).ok())
                    .contains("\"missingClusters\":[\"batch\"]");
        }
    }

    @Test
    void aMirrorThatNamesNoZoneGetsAllInstancesWithTheirOwnWeights() {
        admin.put(TRAFFIC, "serviceName", grouped, "nearby", true, "minInstances", 1, "warmUpSeconds", 3_600)
                .ok();
        try (NamingClient provider = NamingClient.on(server.port());
                NamingClient mirror =
                        connect(inTheEast("127.61.9.9"), SdkConnection.SETUP.replace("unknown", "registry-mirror"))) {
            publish(provider, "127.61.0.1", "127.62.0.1");

            assertThat(mirror.query(service).toString())
                    .contains("127.61.0.1", "127.62.0.1", "\"weight\":1.0")
                    .doesNotContain("\"weight\":2.0");
        }
    }

    @Test
    void aZoneThatSpillsAndAnInstanceThatWarmsUpCanBeSeen() {
        String ip = inTheEast("127.61.9.8");
        try (NamingClient provider = NamingClient.on(server.port());
                NamingClient east = consumer(ip, "")) {
            publish(provider, "127.61.0.1", "127.61.0.2", "127.62.0.1", "127.62.0.2");
            admin.put(TRAFFIC, "serviceName", grouped, "nearby", true, "warmUpSeconds", 3_600)
                    .ok();
            east.subscribe(service);
            assertThat(explain("127.62.0.1", "consumer", ip))
                    .contains("other-zone", "\"holds\":false", "\"zone\":\"east\"");

            publish(provider, "127.62.0.1", "127.62.0.2", "127.62.0.3");

            east.awaitNotify(service, "127.62.0.1:80", "127.62.0.2:80", "127.62.0.3:80");
            assertThat(admin.get(TRAFFIC + "/status", "serviceName", grouped).ok())
                    .contains(
                            "{\"name\":\"east\",\"instances\":0,\"callable\":0,\"weight\":0.0,\"largeEnough\":false,\"spills\":true}",
                            "\"ip\":\"127.62.0.3\"",
                            "\"weight\":1.0,\"shownWeight\":2.0,\"percent\":10");
            assertThat(explain("127.62.0.3", "zone", "west")).contains("warming", "it now gets 10% of its share");
            assertThat(admin.get("/v3/admin/ns/instance/list", "serviceName", service, "groupName", NamingClient.GROUP)
                            .ok())
                    .contains("127.62.0.3")
                    .doesNotContain("\"weight\":2.0");
            Await.until(
                    "the spill is reported",
                    Duration.ofSeconds(30),
                    () -> admin.get("/actuator/prometheus")
                            .ok()
                            .contains("service_name=\"" + service + "\",zone_name=\"east\"} 1"));
            Await.until(
                    "it is a problem",
                    Duration.ofSeconds(30),
                    () -> admin.get("/v3/admin/core/state/problems")
                            .ok()
                            .contains("Zone east is too small for the traffic rule of public@@" + grouped));
            Await.until(
                    "the rule is audited",
                    Duration.ofSeconds(30),
                    () -> admin.get("/v3/admin/core/ops/flight", "serviceName", grouped)
                            .ok()
                            .contains("nearby=true warmUpSeconds=3600"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        zone    | name=a&networks=10.0.0.0/33       | 'networks': 10.0.0.0/33 (expected: an IP address and
        zone    | name=a&networks=db.example        | 'networks': db.example (expected: an IP address and
        zone    | name=a&networks=10.0.0.0/8,       | 'networks':  (expected: an IP address and
        zone    | name=a&networks=127.61.3.3/16     | (expected: a network that zone east does not have)
        zone    | name=*&networks=10.0.0.0/8        | 'name': * (expected: 1 to 64 letters
        traffic | serviceName=a&minInstances=0      | 'minInstances': 0 (expected: 1..10000)
        traffic | serviceName=a&minPercent=101      | 'minPercent': 101 (expected: 0..100)
        traffic | serviceName=a&warmUpSeconds=-1    | 'warmUpSeconds': -1 (expected: 0..3600)
        traffic | serviceName=a&nearby=perhaps      | 'nearby': perhaps (expected: true or false)
        traffic | serviceName=&nearby=true          | 'serviceName':  (expected: a name
        traffic | groupName=shop&nearby=true        | 'groupName': shop (expected: none without serviceName
        """, quoteCharacter = '"')
    void badInputIsRefusedAndChangesNothing(String route, String form, String message) {
        Response response = admin.body(Http.FORM, form).put("/v3/admin/ns/" + route);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(message);
        assertThat(admin.get(ZONE + "/list").ok()).doesNotContain("\"a\"");
        assertThat(admin.get(TRAFFIC, "serviceName", "a").ok()).contains("\"data\":{}");
    }

    /** Returns an address to call from. Where this machine lacks the wanted one, 127.0.0.1 joins the zone. */
    private String inTheEast(String wanted) {
        if (Loopback.has(wanted)) {
            return wanted;
        }
        admin.put(ZONE, "name", "east", "networks", "127.61.0.0/16,127.0.0.1/32")
                .ok();
        return "127.0.0.1";
    }

    private NamingClient consumer(String ip, String label) {
        return connect(ip, SdkConnection.SETUP.replace("\"labels\":{", "\"labels\":{" + label));
    }

    private NamingClient connect(String ip, String setup) {
        SdkConnection connection = SdkConnection.openFrom(ip, server.port());
        connection.check();
        connection.setup(setup);
        connection.awaitPush("SetupAckRequest");
        return new NamingClient(connection, NamingClient.NAMESPACE, NamingClient.GROUP);
    }

    private void publish(NamingClient provider, String... ips) {
        provider.batch(
                service, Stream.of(ips).map(ip -> NamingClient.instance(ip, 80)).toList());
    }

    private String explain(String ip, String parameter, String value) {
        return admin.get("/v3/admin/ns/explain", "serviceName", grouped, "ip", ip, "port", 80, parameter, value)
                .ok();
    }
}
