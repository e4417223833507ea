package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.TransferRun;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.nacos.Application;
import io.registry.server.testkit.nacos.Nacos;
import io.registry.server.testkit.nacos.StandIn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The mirror's report, beside a second server and beside Nacos. Tests of the shared pair keep apart by namespace. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("migration")
@Tag("slow")
class MirrorReportTest {

    static final String[] QUICK = {"--registry.mirror.settle=0s", "--registry.mirror.compare-interval=100ms"};

    private static final String REPORT = "admin/core/mirror";

    private AdminApi here;
    private AdminApi there;

    /** Returns the options of a server that mirrors another. */
    static String[] beside(TestServer other, String... more) {
        Stream<String> own = Stream.of(
                "--registry.mirror.servers=" + other.address(),
                "--registry.mirror.username=nacos",
                "--registry.mirror.password=" + Administrator.PASSWORD);
        return Stream.of(own, Stream.of(QUICK), Stream.of(more))
                .flatMap(each -> each)
                .toArray(String[]::new);
    }

    @BeforeAll
    void start() {
        there = AdminApi.of(TestServer.start("--registry.dns.port=" + Ports.free()));
        here = AdminApi.of(TestServer.start(beside(there.server(), "--registry.access.mode=required")));
        // The mirror looks for new services once a second, so all tests share that wait.
        there.register("orders", "127.0.5.1", "&namespaceId=moving");
        there.register("orders", "127.0.5.2", "&namespaceId=moving");
        there.register("orders", "127.0.5.1", "&namespaceId=changed");
        here.register("payments", "127.0.5.2", "&namespaceId=changed");
        there.register("orders", "127.0.5.1", "&namespaceId=shown");
        here.register("orders", "127.0.5.2", "&namespaceId=shown");
        here.register("payments", "127.0.5.3", "&namespaceId=shown");
        there.register("database", "127.0.5.1", "&namespaceId=refused&ephemeral=false");
        here.register("database", "127.0.5.2", "&namespaceId=refused");
    }

    @AfterAll
    void stop() {
        here.server().close();
        there.server().close();
    }

    @Test
    void reportFollowsAMovingApplication() {
        String query = "namespaceId=moving";
        await(here, query, "move: safe", "off: instances-there 2", "orders equal there 0/2");

        move("127.0.5.1");
        await(here, query, "move: safe", "off: instances-there 1", "orders equal both 1/1");

        move("127.0.5.2");
        await(here, query, "move: safe", "off: safe", "orders equal here 2/0");
    }

    private void move(String ip) {
        there.call("DELETE", "admin/ns/instance?namespaceId=moving&serviceName=orders&port=80&ip=" + ip);
        here.register("orders", ip, "&namespaceId=moving");
    }

    @Test
    void remoteOverrideBlocksAMoveButALocalWeightDoesNot() {
        String query = "namespaceId=changed";
        String override = "admin/ns/override?scope=address&port=80&" + query;
        String orders = override + "&serviceName=orders&ip=127.0.5.1";
        String payments = override + "&serviceName=payments&ip=127.0.5.2";
        here.call("PUT", orders + "&weight=3");
        await(here, query, "move: safe", "off: instances-there 1", "orders equal there 0/1", "payments equal here 1/0");

        there.call("PUT", orders + "&enabled=false");
        there.call("PUT", payments + "&weight=5");
        await(
                here,
                query,
                "move: changed-there 2",
                "off: instances-there 1",
                "orders changed-there there 0/1 127.0.5.1 original-disabled",
                "payments changed-there here 1/0 127.0.5.2 weight");
        assertThat(here.get(REPORT + "?" + query)
                        .at("/comparison/services/pageItems/0/sinceMillis")
                        .asLong())
                .isPositive();

        here.call("PUT", orders + "&enabled=false");
        there.call("DELETE", payments);
        await(here, query, "move: safe", "off: instances-there 1", "orders equal there 0/1", "payments equal here 1/0");
    }

    @Test
    void instanceDisabledOnlyHereBlocksUntilARepeatedImport() {
        String query = "namespaceId=disabled";
        String override = "admin/ns/override?scope=address&port=80&serviceName=cart&ip=127.0.5.1&" + query;
        there.call("PUT", override + "&enabled=false");
        there.register("cart", "127.0.5.1", "&" + query);
        runImport("disabled");
        await(here, query, "move: safe", "off: instances-there 1", "cart equal there 0/1");

        there.call("DELETE", override);
        await(
                here,
                query,
                "move: missing-here 1",
                "off: instances-there 1, missing-here 1",
                "cart missing-here there 0/1 127.0.5.1 disabled-here");
        runImport("disabled");
        await(here, query, "move: safe", "off: instances-there 1", "cart equal there 0/1");

        there.call("PUT", override + "&enabled=false");
        runImport("disabled");
        there.remove("cart", "127.0.5.1&" + query);
        here.register("cart", "127.0.5.1", "&" + query);
        awaitItems(here, query, "/switchOff/warnings", "disabled-by-import 1 disabled/DEFAULT_GROUP/cart 127.0.5.1:80");
    }

    @Test
    void persistentInstancesAreComparedByValueAndNamedIfOnlyHere() {
        String query = "namespaceId=stored";
        String persistent = "&ephemeral=false&healthy=false&" + query;
        there.register("db", "127.0.5.1", persistent);
        there.register("db", "127.0.5.2", persistent);
        runImport("stored");

        there.remove("db", "127.0.5.2" + persistent);
        here.register("db", "127.0.5.3", persistent);
        awaitItems(
                here,
                query,
                "/move/warnings",
                "persistent-there 1 stored/DEFAULT_GROUP/db 127.0.5.1:80",
                "persistent-only-here 1 stored/DEFAULT_GROUP/db 127.0.5.3:80",
                "persistent-deleted-there 1 stored/DEFAULT_GROUP/db 127.0.5.2:80");
        await(here, query, "move: safe", "off: safe");

        there.register("db", "127.0.5.1", persistent + "&weight=2");
        await(
                here,
                query,
                "move: differing 1",
                "off: persistent-differing 1",
                "db differing none 0/0 127.0.5.1 persistent");
        there.register("db", "127.0.5.1", persistent + "&enabled=false");
        await(
                here,
                query,
                "move: changed-there 1",
                "off: persistent-differing 1",
                "db changed-there none 0/0 127.0.5.1 persistent");
    }

    @Test
    void entriesChangedThereBlockAndThoseChangedHereWarn() {
        String query = "namespaceId=texts";
        String entry = "admin/cs/config?groupName=G&" + query + "&dataId=";
        for (String id : List.of("equal", "stale", "edited", "both", "gone", "removed")) {
            there.call("POST", entry + id + "&content=v1");
        }
        runImport("texts");
        await(here, query, "move: safe", "off: safe");

        List.of("stale", "both", "new").forEach(id -> there.call("POST", entry + id + "&content=v2"));
        List.of("edited", "both", "own").forEach(id -> here.call("POST", entry + id + "&content=v3"));
        there.call("DELETE", entry + "gone");
        here.call("DELETE", entry + "removed");

        for (String reasons : List.of("/move/reasons", "/switchOff/reasons")) {
            awaitItems(
                    here,
                    query,
                    reasons,
                    "entries-missing 1 texts/G/new",
                    "entries-stale 1 texts/G/stale",
                    "entries-deleted-there 1 texts/G/gone",
                    "entries-conflicting 1 texts/G/both");
        }
        awaitItems(here, query, "/move/warnings", "entries-changed-here 3 texts/G/edited texts/G/own texts/G/removed");
        assertThat(here.reader("naming", "texts:*:naming/*")
                        .get(REPORT + "?" + query)
                        .toString())
                .contains("entries-stale")
                .doesNotContain("texts/G");

        here.call("DELETE", entry + "gone");
        there.call("POST", entry + "both&content=v3");
        startImport("texts").ends(1);
        await(here, query, "move: safe", "off: safe");
    }

    @Test
    void entriesThatDubboPublishesWarnButDoNotBlock() {
        String query = "namespaceId=dubbo";
        String mapping = "admin/cs/config?" + query + "&groupName=mapping&dataId=demo.Greeter&content=";
        String definition = "admin/cs/config?" + query + "&groupName=dubbo&dataId=demo.Greeter:::provider:a&content=";
        there.call("POST", mapping + "a");
        there.call("POST", definition + "pid1");
        runImport("dubbo");

        there.call("POST", definition + "pid2");
        here.call("POST", definition + "pid3");
        here.call("POST", mapping + "a,b");

        awaitItems(
                here,
                query,
                "/move/warnings",
                "entries-changed-here 1 dubbo/mapping/demo.Greeter",
                "entries-published 1 dubbo/mapping/demo.Greeter");
        await(here, query, "move: safe", "off: safe");
        awaitItems(here, query, "/move/notCompared", "publishers 1", "other-data 1");
    }

    private void runImport(String namespace) {
        startImport(namespace).ends(0);
    }

    private TransferRun startImport(String namespace) {
        String sides = " --from=" + there.server().address() + " --server="
                + here.server().address();
        return new TransferRun(
                "import --only=entries,services --namespaces=" + namespace + sides, Administrator.PASSWORD);
    }

    @Test
    void everyNacosNodeIsComparedAndGapsAreNamed() {
        try (Nacos nacos = Nacos.open(StandIn.Version.V3, 2, Duration.ofMillis(20));
                TestServer server = TestServer.start(nacos.mirrorOptions(2, QUICK));
                Application moved = Application.at(server.port())) {
            StandIn standIn = nacos.staged();
            AdminApi api = AdminApi.of(server);
            standIn.update("cart", "127.0.5.1", 0, true);
            moved.register("cart", "127.0.5.1");
            await(api, "", "move: changed-there 1", "off: safe", "cart changed-there here 1/0 127.0.5.1 drained-there");
            standIn.expireUpdates();
            moved.register("cart", "127.0.5.1", "127.0.5.2");
            await(api, "", "move: safe", "off: safe", "cart equal here 2/0");

            assertThat(standIn.accessLog(0))
                    .filteredOn(url -> url.contains("/cs/"))
                    .singleElement()
                    .asString()
                    .containsPattern("pageSize=100\\b");

            standIn.limitReplication(0);
            moved.register("cart", "127.0.5.1", "127.0.5.3");
            await(
                    api,
                    "",
                    "move: missing-there 1",
                    "off: safe",
                    "cart missing-there here 2/0 127.0.5.3 not-copied 127.0.5.2 left-there");
            String connected = api.get(REPORT).at("/links/0/server").asString();
            CutProxy behind = nacos.link().get(nacos.link().get(0).address().equals(connected) ? 1 : 0);
            assertThat(api.values(REPORT, "node")).containsOnly(behind.address());

            standIn.answer("/cs/", 500);
            behind.cut();
            await(api, "", "move: entries-unread 1", "off: entries-unread 1", "cart equal here 2/0");
            standIn.answer("/cs/", 403);
            await(api, "", "move: safe", "off: safe", "cart equal here 2/0");
            assertThat(api.get(REPORT).at("/switchOff/notCompared").findValuesAsString("reason"))
                    .containsExactly(
                            "entries-denied",
                            "unreadable-nodes",
                            "unlisted-nodes",
                            "uncreated-namespaces",
                            "http-readers",
                            "other-data");
        }
    }

    @Test
    void namespaceThatNacos3DoesNotListIsMirroredForASubscriberOrAnEntryHere() {
        try (Nacos nacos = Nacos.open(StandIn.Version.V3, 1, Duration.ofMillis(20));
                TestServer server = TestServer.start(nacos.mirrorOptions(1, QUICK));
                Application provider = Application.at(nacos).in("subscribed");
                Application another = Application.at(nacos).in("configured");
                Application consumer = Application.at(server.port()).in("subscribed")) {
            AdminApi api = AdminApi.of(server);
            provider.register("orders", "127.0.5.1");
            another.register("orders", "127.0.5.2");

            consumer.subscribe("orders");
            consumer.await("orders", "copy of 127.0.5.1");
            api.call("POST", "admin/cs/config?namespaceId=configured&groupName=G&dataId=a&content=a");

            for (String namespace : List.of("subscribed", "configured")) {
                await(
                        api,
                        "namespaceId=" + namespace,
                        "move: safe",
                        "off: instances-there 1",
                        "orders equal there 0/1");
            }
        }
    }

    @Test
    @Tag("long")
    void subscriberOfAMemberWithoutAMirrorGetsTheProvidersOfAnUnlistedNamespace() {
        try (Nacos nacos = Nacos.open(StandIn.Version.V3, 1, Duration.ofMillis(20));
                TestCluster cluster = TestCluster.prepare(2);
                Application provider = Application.at(nacos).in("unlisted")) {
            provider.register("orders", "127.0.5.1");
            cluster.replace(cluster.node(0), cluster.changed(cluster.node(0), nacos.mirrorOptions(1, QUICK)));
            cluster.nodes().forEach(TestServer::launch);
            cluster.nodes().forEach(TestServer::awaitReady);
            try (Application consumer = Application.at(cluster.node(1).port()).in("unlisted")) {
                consumer.subscribe("orders");
                consumer.await("orders", "copy of 127.0.5.1");
            }
        }
    }

    @Test
    void twoFrameworksThatNacosListsApartEqualTheirOneCopy() {
        try (Nacos nacos = Nacos.open(StandIn.Version.V3, 1, Duration.ofMillis(20));
                TestServer server = TestServer.start(nacos.mirrorOptions(1, QUICK));
                Application spring = Application.at(nacos);
                Application dubbo = Application.at(nacos)) {
            AdminApi api = AdminApi.of(server);
            ObjectNode ofSpring = Application.instance("127.0.5.1").put("weight", 3.0);
            ofSpring.putObject("metadata").put("version", "v2");
            ObjectNode ofDubbo = Application.instance("127.0.5.1");
            ofDubbo.putObject("metadata").put("dubbo.metadata.revision", "r1");

            spring.register("stock", List.of(ofSpring));
            dubbo.register("stock", List.of(ofDubbo));

            String list = "admin/ns/instance/list?serviceName=stock";
            api.await("admin/ns/catalog", "serviceName", "stock");
            api.await(list, "dubbo.metadata.revision", "r1");
            api.await(list, "version", "v2");
            await(api, "", "move: safe", "off: instances-there 1, clients-there 1", "stock equal there 0/1");
        }
    }

    @Test
    void clientThatIsOnlyConnectedThereBlocksTheSwitchOff() {
        try (Nacos nacos = Nacos.open(StandIn.Version.V3, 2, Duration.ofMillis(20));
                TestServer server = TestServer.start(nacos.mirrorOptions(2, QUICK))) {
            StandIn standIn = nacos.staged();
            AdminApi api = AdminApi.of(server);
            try (Application asking = Application.at(nacos)) {
                assertThat(asking.count("orders")).isZero();
                await(api, "", "move: safe", "off: clients-there 1");
                // Its connection does not say in which namespace it asks.
                await(api, "namespaceId=public", "move: safe", "off: safe");
                assertThat(api.values(REPORT + "?namespaceId=public", "reason")).contains("readers");

                standIn.answer("/loader/", 503);
                await(api, "", "move: safe", "off: clients-unread 2");
                standIn.answer("/loader/", 403);
                await(api, "", "move: safe", "off: safe");
                assertThat(api.values(REPORT, "reason")).contains("clients-unlisted", "readers");
                standIn.answer("/loader/", 200);
                await(api, "", "move: safe", "off: clients-there 1");
            }
            await(api, "", "move: safe", "off: safe");

            standIn.answer("/namespace/", 403);
            Await.until(
                    "the advice",
                    AdminApi.WAIT,
                    () -> api.get(REPORT)
                            .at("/links/0/error")
                            .asString("")
                            .matches(".*status 403.*administrator.*registry.mirror.namespaces.*"));
        }
    }

    @Test
    @Tag("long")
    void exportsLeaveAFullNodeAndItsLossDelaysTheSwitchOff() {
        try (Nacos nacos = Nacos.open(StandIn.Version.V2, 2, Duration.ofMillis(20));
                TestServer server = TestServer.start(nacos.mirrorOptions(
                        2, "--registry.mirror.settle=4s", "--registry.mirror.compare-interval=100ms"));
                Application moved = Application.at(server.port())) {
            AdminApi api = AdminApi.of(server);
            await(api, "", "move: safe", "off: safe");
            int full = api.values(REPORT, "server").contains(nacos.link().get(0).address()) ? 0 : 1;

            nacos.staged().refuseFurtherClients(full);
            moved.register("cart", "127.0.5.1");
            api.await(REPORT, "server", nacos.link().get(1 - full).address());
            await(api, "", "move: safe", "off: safe", "cart equal here 1/0");

            nacos.link().get(full).cut();
            await(api, "", "move: safe", "off: rechecking 1", "cart equal here 1/0");
            await(api, "", "move: safe", "off: safe", "cart equal here 1/0");
        }
    }

    @Test
    void uncopiedInstanceHasAReason() {
        await(
                here,
                "namespaceId=refused",
                "move: missing-here 1",
                "off: missing-here 1",
                "database missing-here here 1/0 127.0.5.1 not-imported 127.0.5.2 persistent-service");
    }

    @Test
    void unknownNamespaceIsNotSafe() {
        await(here, "namespaceId=typo", "move: no-namespace 1", "off: no-namespace 1");
    }

    @Test
    void persistentInstanceHereIsMissingForAConsumerThere() {
        here.register("ledger", "127.0.5.1", "&ephemeral=false");
        there.register("ledger", "127.0.5.1", "&ephemeral=false");
        here.register("ledger", "127.0.5.2", "&ephemeral=false");
        await(here, "namespaceId=public", "move: safe", "off: safe");
        try (Application consumer = Application.at(there.server().port())) {
            consumer.subscribe("ledger");
            await(
                    here,
                    "namespaceId=public",
                    "move: missing-there 1",
                    "off: consumers-there 1",
                    "ledger missing-there none 0/0 for 1 127.0.5.2 not-exported");
        }
    }

    @Test
    void copyWithoutAnOriginalDiffers() {
        try (Application stray = Application.at(there.server().port())) {
            stray.register("stray", List.of(Application.instance("127.0.5.1").put("instanceId", "mirror:stray")));

            await(
                    here,
                    "namespaceId=public",
                    "move: differing 1",
                    "off: safe",
                    "stray differing none 0/0 127.0.5.1 left-there");
        }
    }

    @Test
    void serviceShowsItsDnsNameAndWhatCameOverEureka() {
        String instance = """
                {"instance":{"instanceId":"till-1","app":"TILL","hostName":"127.0.5.1","ipAddr":"127.0.5.1",
                "vipAddress":"till","port":{"$":80,"@enabled":"true"}}}""";
        assertThat(there.server()
                        .http()
                        .anonymous()
                        .json(instance)
                        .post("/eureka/ns/named/DEFAULT_GROUP/apps/TILL")
                        .statusCode())
                .isEqualTo(204);
        String till = "admin/ns/catalog/service?namespaceId=named&serviceName=till";

        there.await(till, "dnsName", "till.default-group.named.registry.internal");
        there.await(till, "source", "eureka");
    }

    @Test
    void catalogMarksCopies() {
        awaitShown();
        String orders = "?namespaceId=shown&serviceName=orders";

        JsonNode service = here.get("admin/ns/catalog/service" + orders);
        assertThat(service.at("/summary/mirrored").asInt()).isEqualTo(1);
        assertThat(service.at("/instances/pageItems").valueStream())
                .extracting(row ->
                        row.path("state").asString() + " " + row.path("source").asString(""))
                .containsExactly("serving mirror", "serving ");
        assertThat(here.get("admin/ns/explain" + orders + "&ip=127.0.5.1&port=80")
                        .path("text")
                        .asString())
                .endsWith("the instance is registered on the other side of a mirror.");
        assertThat(there.values("admin/ns/catalog/service" + orders, "source")).containsExactly("mirror");
        assertThat(here.get("admin/core/state/features").path("mirror").asBoolean())
                .isTrue();
    }

    @Test
    void filtersNarrowThePageButNotTheVerdicts() {
        awaitShown();
        String query = "namespaceId=shown&";
        String[] payments = {"move: safe", "off: instances-there 1", "payments equal here 1/0"};

        await(here, query + "side=here", payments);
        await(here, query + "search=PAY", payments);
        await(here, query + "pageSize=1&pageNo=2", payments);
        await(here, query + "state=differing", "move: safe", "off: instances-there 1");
        assertThat(here.exchange("GET", REPORT + "?pageSize=501").body()).contains("501 (expected: at most 500)");
        assertThat(here.exchange("GET", REPORT + "?side=left").body()).contains("one of there, both, here, none");
    }

    @Test
    void userGetsTheReportOfANamespaceThatTheyMayRead() {
        awaitShown();
        AdminApi team = here.reader("team", "shown:*:naming/*");

        assertThat(team.get(REPORT + "?namespaceId=shown").findValuesAsString("namespaceId"))
                .containsOnly("shown");
        assertThat(team.exchange("GET", REPORT).statusCode()).isEqualTo(403);
        assertThat(team.exchange("GET", REPORT + "?namespaceId=").statusCode()).isEqualTo(403);
        assertThat(team.exchange("GET", REPORT + "?namespaceId=moving").statusCode())
                .isEqualTo(403);
    }

    @Test
    void metricsCountTheCopiesAndTheSides() {
        for (String series : List.of(
                "connected",
                "copies{direction=\"export\"}",
                "services{state=\"equal\"}",
                "instances{side=\"there\"}",
                "writes_total")) {
            Pattern positive = Pattern.compile(Pattern.quote("registry_mirror_" + series) + " [1-9]");
            Await.until(
                    series, AdminApi.WAIT, () -> positive.matcher(metrics(here)).find());
        }
    }

    private static String metrics(AdminApi api) {
        return api.exchange("GET", "../actuator/prometheus").body();
    }

    @Test
    void withoutAMirrorNothingIsSafe() {
        await(there, "", "move: no-mirror 1", "off: no-mirror 1");
        assertThat(metrics(there)).doesNotContain("registry_mirror_");
    }

    private void awaitShown() {
        await(
                here,
                "namespaceId=shown",
                "move: safe",
                "off: instances-there 1",
                "orders equal both 1/1",
                "payments equal here 1/0");
    }

    @Test
    void reportFollowsAMoveFromNacos2() {
        besideNacos(StandIn.Version.V2);
    }

    @Test
    @Tag("long")
    void reportFollowsAMoveFromNacos3() {
        besideNacos(StandIn.Version.V3);
    }

    @Test
    void reportFollowsAMoveFromNacos33WithoutLogin() {
        besideNacos(StandIn.Version.V3_3);
    }

    private static void besideNacos(StandIn.Version version) {
        try (Nacos nacos = Nacos.open(version, 1, Duration.ofMillis(20));
                TestServer server = TestServer.start(nacos.mirrorOptions(1, QUICK));
                Application moved = Application.at(server.port())) {
            AdminApi api = AdminApi.of(server);
            ObjectNode large = Application.instance("127.0.5.3");
            large.putObject("metadata").put("notes", "x".repeat(2_000));
            moved.register("orders-api", List.of(Application.instance("127.0.5.2"), large));
            try (Application left = Application.at(nacos)) {
                left.register("orders", "127.0.5.1");
                left.subscribe("orders-api");
                await(
                        api,
                        "",
                        "move: not-exportable 1",
                        "off: instances-there 1, consumers-there 1, clients-there 1",
                        "orders-api not-exportable here 2/0 for 1 127.0.5.3 invalid",
                        "orders equal there 0/1");
                moved.register("orders-api", "127.0.5.2");
            }
            await(api, "", "move: safe", "off: safe", "orders-api equal here 1/0");

            nacos.link().get(0).cut();
            // The ports close one after the other, so the last comparison may have missed the copy.
            Await.until("the cut", AdminApi.WAIT, () -> lines(api.get(REPORT)).contains("off: cut 1, unreadable 1"));
            assertThat(lines(api.get(REPORT)).get(0)).startsWith("move: cut 1, unreadable 1");
        }
    }

    @Test
    @Tag("long")
    void everyMemberAnswersAlikeAndAnotherComparesWhenOneStops() {
        there.register("orders", "127.0.5.1", "&namespaceId=three");
        String[] expected = {"move: safe", "off: instances-there 1", "orders equal there 0/1"};
        try (TestCluster cluster = TestCluster.start(3, beside(there.server(), "--registry.mirror.namespaces=three"))) {
            List<AdminApi> members =
                    new ArrayList<>(cluster.nodes().stream().map(AdminApi::of).toList());
            members.forEach(member -> await(member, "namespaceId=three", expected));
            await(members.get(0), "", "move: safe", "off: some-namespaces 1, instances-there 1", expected[2]);
            await(members.get(0), "namespaceId=public", "move: not-mirrored 1", "off: not-mirrored 1");
            assertThat(members.get(0).get(REPORT).path("links")).hasSize(3);
            Await.until(
                    "only one compares",
                    AdminApi.WAIT,
                    () -> members.stream().filter(MirrorReportTest::compares).count() == 1);

            AdminApi first = members.stream()
                    .filter(MirrorReportTest::compares)
                    .findFirst()
                    .orElseThrow();
            first.server().stop();
            members.remove(first);

            members.forEach(member -> await(member, "namespaceId=three", expected));
            assertThat(members.get(0).call("GET", REPORT).path("unreachable").toString())
                    .contains(first.server().address());
        }
    }

    private static boolean compares(AdminApi member) {
        return metrics(member).contains("registry_mirror_instances{side=\"there\"} 1");
    }

    @Test
    @Tag("long")
    void problemsNameADifferenceARefusedLoginAndACut() {
        String problems = "admin/core/state/problems";
        Await.until(
                "a difference",
                AdminApi.WAIT,
                () -> here.get(problems).toString().contains("(missing-here): 127.0.5.1:80"));
        try (TestServer other = TestServer.start("--registry.access.mode=required");
                TestServer stranger = TestServer.start(
                        "--registry.mirror.servers=" + other.address(),
                        "--registry.mirror.username=nobody",
                        "--registry.mirror.password=wrong")) {
            AdminApi api = AdminApi.of(stranger);
            api.await(problems, "reason", "mirror-denied");
            other.stop();
            api.await(problems, "reason", "mirror-cut");
        }
    }

    private static void await(AdminApi api, String query, String... expected) {
        await(api, query, MirrorReportTest::lines, expected);
    }

    /** Waits for a list of a verdict, with reason, count and examples of each item. */
    private static void awaitItems(AdminApi api, String query, String list, String... expected) {
        await(
                api,
                query,
                report -> report.at(list)
                        .valueStream()
                        .map(MirrorReportTest::item)
                        .toList(),
                expected);
    }

    private static String item(JsonNode item) {
        return Stream.concat(
                        Stream.of(item.path("reason"), item.path("count")),
                        item.path("examples").valueStream())
                .map(JsonNode::asString)
                .collect(Collectors.joining(" "));
    }

    private static void await(AdminApi api, String query, Function<JsonNode, List<String>> read, String... expected) {
        String path = REPORT + "?" + query;
        try {
            Await.until(path, AdminApi.WAIT, () -> read.apply(api.get(path)).equals(List.of(expected)));
        } catch (AssertionError e) {
            JsonNode report = api.get(path);
            throw new AssertionError(read.apply(report) + " is not " + List.of(expected) + ": " + report, e);
        }
    }

    /** Returns the verdicts, and each service with its instances here/there, its consumers there and its differences. */
    private static List<String> lines(JsonNode report) {
        List<String> lines = new ArrayList<>(
                List.of("move: " + verdict(report.path("move")), "off: " + verdict(report.path("switchOff"))));
        for (JsonNode row : report.at("/comparison/services/pageItems")) {
            StringBuilder line = new StringBuilder("%s %s %s %s/%s"
                    .formatted(
                            row.at("/service/serviceName").asString(),
                            row.path("state").asString(),
                            row.path("side").asString(),
                            row.path("instancesHere"),
                            row.path("instancesThere")));
            if (row.path("consumersThere").asInt() > 0) {
                line.append(" for ").append(row.path("consumersThere"));
            }
            for (JsonNode each : row.path("differences")) {
                line.append(" " + each.path("ip").asString() + " "
                        + each.path(each.has("cause") ? "cause" : "reason").asString());
            }
            lines.add(line.toString());
        }
        return lines;
    }

    private static String verdict(JsonNode verdict) {
        List<String> reasons = verdict.path("reasons")
                .valueStream()
                .map(each -> each.path("reason").asString() + " " + each.path("count"))
                .toList();
        assertThat(verdict.path("safe").asBoolean()).isEqualTo(reasons.isEmpty());
        return reasons.isEmpty() ? "safe" : String.join(", ", reasons);
    }
}
