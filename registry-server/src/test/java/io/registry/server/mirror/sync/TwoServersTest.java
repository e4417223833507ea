package io.registry.server.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.RegistryClient;
import io.registry.proto.codec.KnownHosts;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.server.console.AdminApi;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.server.testkit.nacos.Application;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** A server that mirrors another server of this project, which requires a login and knows nothing of the mirror. */
@SuppressWarnings("NullAway.Init")
@Tag("migration")
@Tag("slow")
class TwoServersTest {

    private static final String GROUP = ServiceKey.DEFAULT_GROUP;
    private static final String REVISION = "dubbo.metadata.revision";

    @TempDir
    static Path cache;

    private static TestServer there;
    private static CutProxy link;
    private static TestServer here;

    private final String service = Unique.name("orders");

    @BeforeAll
    static void start() {
        there = TestServer.start("--registry.access.clients=required", "--registry.limits.metadata=1024");
        link = CutProxy.to(there.port());
        here = TestServer.start(
                "--registry.mirror.servers=" + link.address(),
                "--registry.mirror.username=nacos",
                "--registry.mirror.password=" + Administrator.PASSWORD,
                "--registry.mirror.namespaces=public,dev",
                "--registry.mirror.hold=1s");
    }

    @AfterAll
    static void stop() {
        here.close();
        link.close();
        there.close();
    }

    @Test
    void bothSidesListTheUnionOfTheChosenNamespacesUntilTheProvidersGo() {
        try (NamingService ours = client(here, "dev");
                NamingService theirs = client(there, "dev");
                NamingService oursApart = client(here, "prod");
                NamingService theirsApart = client(there, "prod")) {
            oursApart.registerInstance(service, "10.0.1.9", 80);
            theirsApart.registerInstance(service, "10.0.2.9", 80);
            ours.registerInstance(service, "10.0.1.1", 80);
            theirs.registerInstance(service, "10.0.2.1", 80);
            theirs.registerInstance(service + "-theirs", "10.0.2.2", 80);

            await(here, "dev", service, "10.0.1.1", "copy of 10.0.2.1");
            await(there, "dev", service, "10.0.2.1", "copy of 10.0.1.1");
            await(here, "dev", service + "-theirs", "copy of 10.0.2.2");
            assertThat(listed(here, "prod", service)).containsExactly("10.0.1.9");
            assertThat(listed(there, "prod", service)).containsExactly("10.0.2.9");
            assertThat(listed(here, "public", service)).isEmpty();
        }

        await(here, "dev", service);
        await(there, "dev", service);
        await(here, "dev", service + "-theirs");
    }

    @Test
    void theCopyOfASickInstanceIsCalledOnlyIfNoOtherServes() {
        Instance first = Instance.of("10.0.1.1", 80);
        Instance second = Instance.of("10.0.1.2", 80);
        try (NamingService ours = client(here, "public")) {
            ours.batchRegisterInstance(service, GROUP, List.of(first.withSickness("db"), second));
            await(there, "public", service, "copy of 10.0.1.1", "copy of 10.0.1.2");
            awaitHealthyThere("10.0.1.2");

            ours.registerInstance(service, GROUP, second.withSickness("db"));
            awaitHealthyThere("10.0.1.1", "10.0.1.2");

            ours.registerInstance(service, GROUP, first);
            awaitHealthyThere("10.0.1.1");
        }
    }

    @Test
    void aSickInstanceOfDubboHasACopyOnlyIfNoOtherOfItsRevisionServes() {
        Instance well =
                Instance.builder("10.0.1.1", 80).metadata(REVISION, "r1").build();
        Instance alike =
                Instance.builder("10.0.1.2", 80).metadata(REVISION, "r1").build();
        Instance last =
                Instance.builder("10.0.1.3", 80).metadata(REVISION, "r2").build();
        try (NamingService ours = client(here, "public")) {
            ours.batchRegisterInstance(
                    service, GROUP, List.of(well, alike.withSickness("db"), last.withSickness("db")));

            await(there, "public", service, "copy of 10.0.1.1", "copy of 10.0.1.3");
            awaitHealthyThere("10.0.1.1", "10.0.1.3");
        }
    }

    private void awaitHealthyThere(String... ips) {
        Await.until(
                List.of(ips) + " are healthy there",
                Duration.ofSeconds(60),
                () -> instances(there, "public", service).stream()
                        .filter(Instance::healthy)
                        .map(Instance::ip)
                        .sorted()
                        .toList()
                        .equals(List.of(ips)));
    }

    @Test
    void twoFrameworksAtOneAddressShowOnBothSidesWhereverEachRegisters() {
        Instance spring =
                Instance.builder("10.0.1.1", 80).metadata("version", "v2").build();
        Instance dubbo =
                Instance.builder("10.0.1.1", 80).metadata(REVISION, "r1").build();
        try (NamingService ofSpring = client(here, "public");
                Application ofDubbo = Application.at(here.port());
                NamingService ofDubboThere = client(there, "public")) {
            ofSpring.registerInstance(service, GROUP, spring);
            ObjectNode sent = Application.instance(dubbo.ip());
            sent.putObject("metadata").put(REVISION, "r1");
            ofDubbo.register(service, List.of(sent));
            awaitKeysOnBothSides("version", REVISION, "preserved.register.source");

            ofDubbo.deregister(service, dubbo.ip());
            awaitKeysOnBothSides("version");

            ofDubboThere.registerInstance(service, GROUP, dubbo);
            awaitKeysOnBothSides("version", REVISION);

            // Neither side keeps the other's keys alive.
            ofSpring.registerInstance(service, GROUP, spring.with(1, true, Map.of("canary", "true")));
            awaitKeysOnBothSides("canary", REVISION);
            ofDubboThere.deregisterInstance(service, GROUP, dubbo);
            awaitKeysOnBothSides("canary");
        }
    }

    @Test
    void dubbosMetadataIsExportedIfThatOfBothFrameworksIsTooLong() {
        Instance spring = Instance.builder("10.0.1.1", 80)
                .metadata("routes", "x".repeat(600))
                .build();
        Map<String, String> dubbo = Map.of(REVISION, "r".repeat(600));
        try (NamingService ofSpring = client(here, "public");
                Application ofDubbo = Application.at(here.port())) {
            ofSpring.registerInstance(service, GROUP, spring);
            ObjectNode sent = Application.instance(spring.ip());
            dubbo.forEach(sent.putObject("metadata")::put);
            await(there, "public", service, "copy of 10.0.1.1");
            ofDubbo.register(service, List.of(sent));

            Await.until(
                    "a copy with Dubbo's metadata",
                    Duration.ofSeconds(60),
                    () -> instances(there, "public", service).stream()
                            .anyMatch(each -> each.metadata().equals(dubbo)));
        }
    }

    private void awaitKeysOnBothSides(String... keys) {
        for (TestServer server : List.of(here, there)) {
            Await.until(
                    "one instance with " + List.of(keys) + (server == here ? " here" : " there"),
                    Duration.ofSeconds(60),
                    () -> instances(server, "public", service).stream()
                            .map(each -> each.metadata().keySet().stream()
                                    .filter(key -> !key.equals("preserved.mirror.keys"))
                                    .collect(Collectors.toSet()))
                            .toList()
                            .equals(List.of(Set.of(keys))));
        }
    }

    @Test
    void rejectedInstanceAffectsOnlyItself() {
        Instance wordy = Instance.builder("10.0.1.2", 80)
                .metadata("text", "x".repeat(2_000))
                .build();
        try (NamingService ours = client(here, "public")) {
            ours.batchRegisterInstance(
                    service, GROUP, List.of(Instance.of("10.0.1.1", 80), wordy, Instance.of("10.0.1.3", 80)));

            await(there, "public", service, "copy of 10.0.1.1", "copy of 10.0.1.3");
        }
    }

    @Test
    void longCutEndsAllCopiesAndTheyReturnWithTheLink() {
        try (NamingService ours = client(here, "public");
                NamingService theirs = client(there, "public")) {
            ours.registerInstance(service, "10.0.1.1", 80);
            theirs.registerInstance(service, "10.0.2.1", 80);
            await(here, "public", service, "10.0.1.1", "copy of 10.0.2.1");

            link.cut();
            try {
                await(there, "public", service, "10.0.2.1");
                await(here, "public", service, "10.0.1.1");
            } finally {
                link.restore();
            }

            await(here, "public", service, "10.0.1.1", "copy of 10.0.2.1");
            await(there, "public", service, "10.0.2.1", "copy of 10.0.1.1");
        }
    }

    @Test
    void aSecondSiteCopiesWhatTheRuleHidesAndAppliesItsOwn() {
        try (TestServer site = TestServer.start(
                        "--registry.mirror.servers=" + there.address(),
                        "--registry.mirror.username=nacos",
                        "--registry.mirror.password=" + Administrator.PASSWORD,
                        "--registry.mirror.permanent=true",
                        "--registry.mirror.compare-interval=100ms");
                NamingService ours = client(site, "sites");
                NamingService theirs = client(there, "sites")) {
            AdminApi east = AdminApi.of(site);
            AdminApi west = AdminApi.of(there);
            for (AdminApi each : List.of(east, west)) {
                each.call("PUT", "admin/ns/zone?name=east&networks=127.0.0.0/16");
                each.call("PUT", "admin/ns/zone?name=west&networks=127.2.0.0/16");
                each.call(
                        "PUT",
                        "admin/ns/traffic?namespaceId=sites&nearby=true&minInstances=1&minPercent=0&warmUpSeconds=3600");
            }
            west.call(
                    "POST", "admin/ns/instance?namespaceId=sites&serviceName=db&ip=127.2.0.9&port=80&ephemeral=false");
            // With an instance of the mirror's zone there, the rule would hide the other from it.
            theirs.batchRegisterInstance(
                    service, GROUP, List.of(Instance.of("127.0.0.2", 80), Instance.of("127.2.0.1", 80)));
            ours.registerInstance(service, "127.0.0.1", 80);

            await(site, "sites", service, "127.0.0.1", "copy of 127.0.0.2");
            String all = "admin/ns/instance/list?namespaceId=sites&serviceName=" + service;
            assertThat(east.get(all).findValuesAsString("weight")).containsExactly("1.0", "1.0", "1.0");
            assertThat(west.get(all).findValuesAsString("ip")).containsExactlyInAnyOrder("127.0.0.2", "127.2.0.1");

            theirs.batchRegisterInstance(service, GROUP, List.of(Instance.of("127.2.0.1", 80)));
            await(site, "sites", service, "127.0.0.1");
            ours.deregisterInstance(service, "127.0.0.1", 80);
            await(site, "sites", service, "copy of 127.2.0.1");

            String report = "admin/core/mirror?namespaceId=sites";
            Await.until(
                    "only the ephemeral service is compared, and is equal",
                    Duration.ofSeconds(60),
                    () -> east.get(report)
                            .at("/comparison/services")
                            .findValuesAsString("state")
                            .equals(List.of("equal")));
            assertThat(east.get(report).findValuesAsString("reason")).containsExactly("permanent", "permanent");
        }
    }

    private static NamingService client(TestServer server, String namespace) {
        return RegistryClient.builder()
                .serverAddr(server.address())
                .namespace(namespace)
                .credentials("nacos", Administrator.PASSWORD)
                .cacheDirectory(cache)
                .build();
    }

    private static void await(TestServer server, String namespace, String name, String... expected) {
        Await.until(
                name + " as " + List.of(expected) + (server == here ? " here" : " there"),
                Duration.ofSeconds(60),
                () -> listed(server, namespace, name).equals(List.of(expected)));
    }

    private static List<String> listed(TestServer server, String namespace, String name) {
        return instances(server, namespace, name).stream()
                .map(each -> (MirrorIds.isCopy(each) ? "copy of " : "") + each.ip())
                .sorted()
                .toList();
    }

    private static List<Instance> instances(TestServer server, String namespace, String name) {
        Response response = server.http()
                .get("/v1/ns/instance/list?namespaceId=" + namespace + "&serviceName=" + name)
                .expect(200);
        try {
            return ServerDecoder.httpService(response.bytes(), KnownHosts.none())
                    .hosts()
                    .instances();
        } catch (MalformedBodyException e) {
            throw new AssertionError(e);
        }
    }
}
