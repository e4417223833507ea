package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Through a restart or a move, people are shown instances, and not the records of their connections. */
@Tag("console")
@Tag("slow")
class ShownInstancesTest {
    private static final String[] OPTIONS = {"--registry.distro.owner-lease=20s", "--registry.shutdown.move-within=1s"};
    private static final Duration EXPIRY_MAX = Duration.ofMinutes(2);
    private static final String SUMMARY = "admin/core/state/summary";
    private static final String HISTORY = "admin/ns/history?kind=";

    /** Each has a service of its own, which is named after what it does when the others have reconnected. */
    private static final List<String> PROVIDERS = List.of("stays", "deregisters", "crashes", "vanishes");

    private static final String IP = "127.8.0.1";

    private final List<Application> clients = new ArrayList<>();

    @AfterEach
    void disconnect() {
        clients.forEach(Application::close);
    }

    @Test
    void aRestartShowsOnlyRealRemovals() {
        try (TestServer server = TestServer.start(OPTIONS)) {
            AdminApi api = AdminApi.of(server);
            PROVIDERS.forEach(service -> provide(api, service));
            api.call("POST", "admin/ns/instance?serviceName=db&ip=127.8.0.2&port=1&ephemeral=false&healthy=true");
            api.call("DELETE", "admin/ns/instance?serviceName=db&ip=127.8.0.2&port=1&ephemeral=false");
            server.stop();
            server.restart();

            reconnectAndLeave(api);

            awaitOnlyRecord(api);
            assertThat(events(api, "gone"))
                    .containsExactlyInAnyOrder(
                            "db deregistered", "deregisters withdrawn", "crashes disconnected", "vanishes forgotten");
            assertThat(events(api, "came")).hasSize(PROVIDERS.size() + 1);
            assertThat(server.log())
                    .containsPattern("instance deregistered: \\S+@@deregisters .* cause=request")
                    .containsPattern("instance removed: \\S+@@crashes .* cause=disconnected")
                    .doesNotContainPattern("instance (deregistered|removed): \\S+@@stays ");
            assertThat(total(api, "came")).isZero();
            assertThat(total(api, "gone")).isEqualTo(3);
            assertThat(api.values("admin/core/ops/flight?serviceName=stays", "cause"))
                    .as("the audit log has every record")
                    .containsExactly("forgotten", "published", "restored", "published");
        }
    }

    @Test
    @Tag("long")
    void aMoveShowsEachRealRemovalOnceForAllMembers() {
        try (TestCluster cluster = TestCluster.start(3, OPTIONS)) {
            List<AdminApi> members = cluster.nodes().stream().map(AdminApi::of).toList();
            AdminApi first = members.get(0);
            AdminApi second = members.get(1);
            PROVIDERS.forEach(service -> provide(first, service));
            members.forEach(member -> Await.until("all are listed", AdminApi.WAIT, () -> instances(member) == 4));
            first.server().stop();

            reconnectAndLeave(second);
            first.server().restart();

            members.forEach(ShownInstancesTest::awaitOnlyRecord);
            for (AdminApi member : members) {
                assertThat(events(member, "gone"))
                        .hasSize(3)
                        .contains("deregisters withdrawn", "crashes disconnected")
                        .anyMatch(event -> event.startsWith("vanishes "));
                assertThat(events(member, "came")).hasSize(PROVIDERS.size());
            }
            assertThat(total(second, "came")).isEqualTo(PROVIDERS.size());
            assertThat(total(second, "gone")).isEqualTo(3);
        }
    }

    private void reconnectAndLeave(AdminApi api) {
        provide(api, "stays");
        Application deregisters = provide(api, "deregisters");
        Application crashes = provide(api, "crashes");
        assertThat(instances(api)).isEqualTo(4);
        assertThat(metrics(api)).contains("registry_instances 7.0", "registry_instances_distinct 4.0");
        long later = System.currentTimeMillis() + 1;
        assertThat(api.values("admin/ns/history/service?serviceName=stays&atMillis=" + later, "ip"))
                .containsExactly(IP);
        deregisters.withdraw("deregisters", IP);
        crashes.close();
    }

    private Application provide(AdminApi api, String service) {
        Application client = Application.connect(api, "unknown", "127.0.0.1");
        clients.add(client);
        return client.publish(service, IP);
    }

    private static void awaitOnlyRecord(AdminApi api) {
        Await.until("the old records expire", EXPIRY_MAX, () -> metrics(api).contains("registry_instances 1.0"));
        assertThat(instances(api)).isOne();
    }

    private static List<String> metrics(AdminApi api) {
        return api.http().get("/actuator/prometheus").ok().lines().toList();
    }

    private static int instances(AdminApi api) {
        return api.get(SUMMARY).required("instances").asInt();
    }

    private static int total(AdminApi api, String kind) {
        return api.get(SUMMARY)
                .at("/activity/" + kind)
                .valueStream()
                .mapToInt(JsonNode::asInt)
                .sum();
    }

    private static List<String> events(AdminApi api, String kind) {
        return api.get(HISTORY + kind).findValues("event").stream()
                .map(event -> event.at("/service/serviceName").asString() + " "
                        + event.required("cause").asString())
                .toList();
    }
}
