package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.AboutCommand;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The calls behind the console, on a cluster that requires logins. Changes go to one member and reads to another. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("console")
@Tag("slow")
class ConsoleCallsTest implements NamingCallsContract {
    private TestCluster cluster;
    private AdminApi here;
    private AdminApi there;

    @BeforeAll
    void start() {
        cluster = TestCluster.start(
                2, "--registry.access.mode=required", "--registry.health-check.networks=127.7.0.0/16");
        here = AdminApi.of(cluster.node(0));
        there = AdminApi.of(cluster.node(1));
    }

    @Override
    public AdminApi here() {
        return here;
    }

    @Override
    public AdminApi there() {
        return there;
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void servicesAreFilteredByStateAndHostsArePaged() {
        for (int i = 1; i <= 51; i++) {
            here.register("fleet-a", "127.44.0." + i, i == 9 ? "&enabled=false" : "");
        }
        here.register("fleet-b", "127.44.0.1", "&weight=0");
        here.await("admin/ns/catalog?search=fleet-", "instances", "51", "1");
        String catalog = "admin/ns/catalog?search=fleet-&state=";
        String hosts = "admin/ns/hosts?search=127.44.";

        assertThat(here.values(catalog + "partly-serving", "serviceName")).containsExactly("fleet-a");
        assertThat(here.values(catalog + "none-serving", "serviceName")).containsExactly("fleet-b");
        assertThat(here.values(catalog + "down", "serviceName")).isEmpty();
        JsonNode first = here.get(hosts);
        assertThat(first.path("hosts")).hasSize(50);
        assertThat(first.at("/hosts/0").toString()).contains("\"127.44.0.1\",\"instances\":2,\"serving\":1");
        JsonNode last = here.get(hosts + "&after=" + first.path("next").asString());
        assertThat(last.findValuesAsString("ip")).containsExactly("127.44.0.51");
        assertThat(last.has("next")).isFalse();
        for (int i = 1; i <= 51; i++) {
            here.remove("fleet-a", "127.44.0." + i);
        }
    }

    @Test
    @Tag("long")
    void anOutageShowsOnAnotherMemberUntilTheServiceIsDeleted() {
        String down = "admin/ns/catalog?search=retired&state=down";
        here.register("retired", "127.45.0.1", "");
        there.await("admin/ns/catalog?search=retired", "instances", "1");
        try (Application consumer = Application.connect(there, "shop", "127.45.0.2")) {
            consumer.subscribe("retired", "");
            here.remove("retired", "127.45.0.1");
            here.await(down, "subscriptions", "1");

            here.call("DELETE", "admin/ns/service?serviceName=retired");

            here.await(down, "serviceName");
            there.await(down, "serviceName");
        }
    }

    @Test
    void theMetricsNameAnOutageOnlyToThoseWhoMaySeeTheService() {
        AdminApi owner = here.reader("owner", "public:*:naming/fallen");
        AdminApi stranger = here.reader("stranger", "elsewhere:*:*");
        here.register("fallen", "127.46.0.1", "");
        try (Application consumer = Application.connect(here, "shop", "127.46.0.2")) {
            consumer.subscribe("fallen", "");
            here.remove("fallen", "127.46.0.1");

            for (String path : List.of("", "?includedNames=registry_service_down,registry_services_down")) {
                String metrics = "../actuator/prometheus" + path;
                Await.until(
                        "the outage",
                        AdminApi.WAIT,
                        () -> owner.exchange("GET", metrics).body().contains("service_name=\"fallen\""));
                assertThat(stranger.exchange("GET", metrics).body())
                        .containsPattern("registry_services_down [1-9]")
                        .doesNotContain("fallen");
            }
        }
    }

    @Test
    void theCatalogIsSearchedSortedAndPagedWithinTheUsersRights() {
        here.register("cat-a", "127.1.0.1", "");
        here.register("cat-b", "127.1.0.1", "");
        here.register("cat-b", "127.1.0.2", "");
        here.register("cat-c", "127.1.0.1", "&namespaceId=shop");
        String catalog = "admin/ns/catalog?search=CAT-";

        assertThat(here.values(catalog, "serviceName")).containsExactly("cat-a", "cat-b", "cat-c");
        assertThat(here.values(catalog + "+shop", "serviceName")).containsExactly("cat-c");
        assertThat(here.values(catalog + "&sort=-instances&pageSize=1", "serviceName"))
                .containsExactly("cat-b");
        assertThat(here.values(catalog + "&pageSize=2&pageNo=2", "serviceName")).containsExactly("cat-c");
        assertThat(here.get("admin/ns/search?search=127.1.0.").path("addresses"))
                .hasSize(2);

        AdminApi limited = here.reader("shopper", "shop:*:*");
        assertThat(limited.values(catalog, "serviceName")).containsExactly("cat-c");
        assertThat(limited.values("admin/ns/search?search=cat-", "serviceName")).containsExactly("cat-c");
        assertThat(limited.get("admin/ns/search?search=127.1.0.").path("addresses"))
                .hasToString("[\"127.1.0.1\"]");
        assertThat(limited.get("admin/ns/search?search=shopper").path("users")).isEmpty();
        try (AdminApi.Lines all = here.watch(catalog);
                AdminApi.Lines own = limited.watch(catalog)) {
            all.await(0, "cat-a");
            own.await(0, "cat-c");
            assertThat(own.received.toString()).doesNotContain("cat-a");
        }
    }

    @Test
    void aStreamSendsChangesOnlyAndStopsWithThePermission() {
        AdminApi user = here.reader("watcher", "public:*:naming/watched");
        try (AdminApi.Lines lines = user.watch(
                "admin/ns/catalog/service?serviceName=watched", "admin/ns/catalog/service?serviceName=secret")) {
            lines.await(0, "\"totalCount\":0");
            lines.await(1, "\"status\":403");
            try (Application provider = Application.connect(there, "provider", "127.0.0.1")) {
                provider.publish("watched", "127.2.0.1").publish("secret", "127.2.0.2");
                lines.await(0, "\"state\":\"serving\"");
            }
            lines.await(0, "\"cause\":\"disconnected\"");

            there.call("DELETE", "auth/user?username=watcher");
            lines.await(0, "\"status\":403");
            assertThat(lines.received).doesNotHaveDuplicates();
            assertThat(lines.received.toString()).doesNotContain("127.2.0.2");
        }
    }

    @Test
    void aConsumerIsShownWithTheAddressThatItDeclares() {
        String consumers = "admin/ns/consumers?serviceName=proxied&sort=application";
        try (Application pod = Application.connect(there, "a", "127.0.0.1", "127.3.9.1");
                Application wordy = Application.connect(here, "b", "127.0.0.1", "x".repeat(5_000));
                Application silent = Application.connect(here, "c", "127.0.0.1", "")) {
            List.of(pod, wordy, silent).forEach(each -> each.subscribe("proxied", ""));

            here.await(consumers, "ip", "127.0.0.1", "127.0.0.1", "127.0.0.1");
            assertThat(here.values(consumers, "clientIp")).containsExactly("127.3.9.1", "x".repeat(128));
            assertThat(here.values(consumers + "&search=127.3.9.1", "application"))
                    .containsExactly("a");
            assertThat(here.values("admin/ns/address?ip=127.3.9.1", "application"))
                    .isEmpty();
        }
    }

    @Test
    void aConsumerThatDoesNotAcknowledgeStillHasTheAddress() {
        there.register("stock", "127.3.0.7", "");
        there.register("stock", "127.3.0.8", "");
        String holders = "admin/ns/consumers?sort=application&ip=127.3.0.7";
        String explain = "admin/ns/explain?serviceName=stock&port=80&ip=127.3.0.";
        try (Application quick = Application.connect(here, "quick", "127.0.0.1");
                Application stuck = Application.connect(there, "stuck", "127.3.0.8");
                Application east = Application.connect(there, "east", "127.0.0.1")) {
            quick.subscribe("stock", "");
            east.subscribe("stock", "east");
            stuck.subscribe("stock", "").hang();
            here.await(holders, "application", "quick", "stuck");
            assertThat(here.values(holders + "&pageSize=1&pageNo=2", "application"))
                    .containsExactly("stuck");

            there.remove("stock", "127.3.0.7");
            there.register("stock", "127.3.0.9", "");
            here.await(holders, "application", "stuck");
            here.await("admin/ns/consumers?network=127.3.0.7/32", "application", "stuck");
            here.await(
                    "admin/ns/consumers?serviceName=stock&behind=true",
                    "member",
                    there.server().address());
            here.await(explain + "7&consumer=stuck", "reason", "stale");
            here.await(explain + "7&consumer=quick", "reason", "gone");
            here.await(explain + "9&consumer=stuck", "reason", "behind");
            here.await(explain + "8&consumer=stuck", "reason", "outdated");
            here.await(explain + "9&consumer=quick", "reason", "serving");
            here.await(explain + "9&consumer=east", "reason", "other-cluster");
            here.await(explain + "9&consumer=absent", "reason", "not-subscribed");
            here.await(explain + "9&user=stranger", "reason", "no-permission");
            JsonNode atAddress = here.get("admin/ns/address?ip=127.3.0.8");
            assertThat(atAddress.findValuesAsString("state")).containsExactly("serving");
            assertThat(atAddress.findValuesAsString("application")).containsExactly("stuck");

            stuck.subscribe("stock", "");
            here.await(holders, "application");

            // A client may ignore the empty list that takes the last instance away.
            here.register("single", "127.3.0.7", "");
            quick.subscribe("single", "");
            here.remove("single", "127.3.0.7");
            here.await(holders, "holds");
            here.await(holders, "application", "quick");
        }
    }

    @Test
    void explainNamesWhatHidesAnInstance() {
        String instance = "serviceName=why&ip=127.4.0.1&port=80";
        String explain = "admin/ns/explain?" + instance;
        here.await(explain, "reason", "not-registered");
        here.register("why", "127.4.0.1", "&enabled=false");
        here.await(explain, "reason", "disabled");
        here.register("why", "127.4.0.1", "&weight=0");
        here.await(explain, "reason", "no-weight");
        here.register("why", "127.4.0.1", "&healthy=false");
        here.await(explain, "reason", "unhealthy");
        here.call("PUT", "admin/ns/service?serviceName=why&protectThreshold=0.5&ephemeral=true");
        here.await(explain, "reason", "protected");
        here.call("PUT", "admin/ns/override?scope=address&enabled=false&" + instance);
        here.await(explain, "reason", "overridden");
        here.call("PUT", "admin/ns/drain?ip=127.4.0.1");
        here.await(explain, "text", "127.4.0.1:80 is not shown, because an operator has drained its address.");
        here.await("admin/ns/history?serviceName=why&kind=drained", "ip", "127.4.0.1");
    }

    @Test
    void theHistoryHasEachChangeOnceAndShowsCallersOnlyToTheAdministrator() {
        String history = "admin/ns/history?serviceName=story";
        List<String> newestFirst = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            there.register("story", "127.5.0." + i, "");
            newestFirst.add(0, "127.5.0." + i);
            here.await("admin/core/ops/flight?serviceName=story", "ip", newestFirst.toArray(String[]::new));
            here.await(history, "ip", newestFirst.toArray(String[]::new));
        }
        assertThat(here.get(history).findValues("members")).allMatch(members -> members.size() == 2);
        List<String> paged = new ArrayList<>();
        String before = "";
        do {
            JsonNode page = here.get(history + "&limit=2&before=" + before);
            paged.addAll(page.findValuesAsString("ip"));
            before = page.path("next").asString("");
        } while (!before.isEmpty());
        assertThat(paged).isEqualTo(newestFirst);

        there.remove("story", "127.5.0.1");
        here.await(history + "&kind=gone&audit=true", "user", "nacos");
        here.await(history + "&kind=operated&audit=true", "user", "nacos");
        AdminApi reader = here.reader("historian", "*:*:*");
        assertThat(reader.get(history).toString()).contains("withdrawn").doesNotContain("nacos");
        assertThat(reader.get("admin/ns/history?search=historian").path("entries"))
                .isEmpty();
        assertThat(reader.exchange("GET", history + "&audit=1").statusCode()).isEqualTo(403);
        assertThat(reader.exchange("GET", "admin/ns/explain?serviceName=story&ip=a&port=1&user=nacos")
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void listenersOfAllMembersShowWhetherTheyHaveTheNewestText() {
        String entry = "?groupName=DEFAULT_GROUP&dataId=a.yaml";
        here.call("POST", "admin/cs/config" + entry + "&content=one");
        try (Application listener = Application.connect(there, "listener", "127.0.0.1")) {
            listener.listen(
                    "a.yaml", here.get("admin/cs/config" + entry).path("md5").asString());
            here.await("admin/cs/config/listeners" + entry, "current", "true");
            here.call("POST", "admin/cs/config" + entry + "&content=two");
            here.await("admin/cs/config/listeners" + entry, "current", "false");
        }
    }

    @Test
    void aConsumerWithoutANameIsNamedAfterWhatItRegistersForThoseWhoMaySeeThat() {
        String consumers = "admin/ns/consumers?serviceName=wanted";
        try (Application nameless = Application.connect(there, "unknown", "127.9.0.1");
                Application named = Application.connect(there, "declared", "127.9.0.1");
                Application job = Application.connect(there, "unknown", "127.9.0.1")) {
            nameless.publish("wanting", "127.9.0.1").subscribe("wanted", "");
            named.publish("other", "127.9.0.1").subscribe("wanted", "");
            job.subscribe("wanted", "");

            here.await(consumers + "&sort=application", "application", "unknown", "declared", "unknown");
            assertThat(here.values(consumers, "inferredApplication")).containsExactly("wanting");
            assertThat(here.values(consumers + "&consumer=wanting", "ip")).hasSize(1);
            for (String filter : List.of("consumer=wanting", "consumer=declared", "consumer=WANTIN&partly=true")) {
                assertThat(here.values("admin/ns/consumers?" + filter, "ip"))
                        .as(filter)
                        .hasSize(1);
            }
            assertThat(here.values("admin/ns/consumers?name=wanted", "ip")).hasSize(3);
            assertThat(here.values(consumers + "&search=wanting", "ip")).hasSize(1);
            assertThat(here.values(
                            "admin/ns/explain?serviceName=wanted&ip=a&port=1&consumer=wanting", "inferredApplication"))
                    .containsExactly("wanting");
            assertThat(here.get("admin/ns/service/subscribers?serviceName=wanted")
                            .toString())
                    .contains("unknown")
                    .doesNotContain("wanting");

            AdminApi limited = here.reader("wanter", "public:*:naming/wanted");
            assertThat(limited.get(consumers).toString()).contains("declared").doesNotContain("wanting");
            assertThat(limited.values(consumers + "&search=wanting", "ip")).isEmpty();
        }
    }

    @Test
    void aConsumerIsNotNamedAfterAPersistentInstanceOnItsHost() {
        String consumers = "admin/ns/consumers?serviceName=reports";
        there.call("POST", "admin/ns/instance?serviceName=database&ip=127.9.3.1&port=3306&ephemeral=false");
        there.await("admin/ns/catalog?search=database", "instances", "1");
        try (Application job = Application.connect(there, "unknown", "127.9.3.1")) {
            job.subscribe("reports", "");

            here.await(consumers, "ip", "127.9.3.1");
            assertThat(here.values(consumers, "inferredApplication")).isEmpty();
        } finally {
            there.call("DELETE", "admin/ns/instance?serviceName=database&ip=127.9.3.1&port=3306&ephemeral=false");
        }
    }

    @Test
    void aListenerIsNamedOnlyWhileOneApplicationRegistersFromItsAddress() {
        String entry = "?groupName=DEFAULT_GROUP&dataId=shared.yaml";
        String listeners = "admin/cs/config/listeners" + entry;
        here.call("POST", "admin/cs/config" + entry + "&content=one");
        try (Application listener = Application.connect(there, "unknown", "127.9.1.1");
                Application naming = Application.connect(here, "unknown", "127.9.1.1");
                Application neighbour = Application.connect(here, "unknown", "127.9.1.1")) {
            listener.listen("shared.yaml", "");
            naming.publish("alone", "127.9.1.1");

            here.await(listeners, "inferredApplication", "alone");
            assertThat(here.values(listeners, "application")).containsExactly("unknown");
            assertThat(here.values(listeners + "&grayName=g&labels=AppName%3Dalone", "ip"))
                    .isEmpty();
            assertThat(here.reader("sharer", "public:*:config/*").get(listeners).toString())
                    .contains("127.9.1.1")
                    .doesNotContain("alone");

            neighbour.publish("beside", "127.9.1.2");
            here.await(listeners, "inferredApplication");
        }
    }

    @Test
    void aDenialNamesItsEntryToThoseWhoMayReadAllEntries() {
        String problems = "admin/core/state/problems";
        AdminApi naming = here.reader("namer", "*:*:naming/*");
        try (Application sentinel =
                Application.connect(new AdminApi(there.server(), naming.authorization()), "flow", "127.9.2.1")) {
            for (String dataId : List.of("flow-rules", "degrade-rules")) {
                String query = "{\"group\":\"SENTINEL\",\"dataId\":\"" + dataId + "\"}";
                assertThat(sentinel.connection()
                                .request("ConfigQueryRequest", query, sentinel.headers())
                                .resultCode())
                        .isNotEqualTo(200);
            }
            Await.until(
                    "its name",
                    AdminApi.WAIT,
                    () -> here.get(problems).toString().contains("The caller is flow."));
        }

        String[] resources = {"public:SENTINEL:config/degrade-rules", "public:SENTINEL:config/flow-rules"};
        there.await("admin/core/ops/flight?kind=refused&user=namer", "resource", resources);
        here.await("admin/ns/history?audit=true&namespaceId=public&search=SENTINEL", "resource", resources);
        Await.until(
                "the problem",
                AdminApi.WAIT,
                () -> here.get(problems).toString().contains("It was about " + resources[0]));
        assertThat(naming.get(problems).toString()).contains("127.9.2.1").doesNotContain("SENTINEL");
    }

    @Test
    void aDenialDoesNotNameAnotherApplicationAtTheCallersAddress() {
        String problems = "admin/core/state/problems";
        AdminApi naming = here.reader("neighbour", "*:*:naming/*");
        try (Application pay = Application.connect(here, "innocent", "127.9.3.1");
                Application job = Application.connect(
                        new AdminApi(here.server(), naming.authorization()), "unknown", "127.9.3.1")) {
            pay.subscribe("any", "");
            job.connection().request("ConfigQueryRequest", "{\"group\":\"G\",\"dataId\":\"job\"}", job.headers());

            Await.until(
                    "the problem",
                    AdminApi.WAIT,
                    () -> here.get(problems).toString().contains("127.9.3.1"));
            assertThat(here.get(problems).toString()).doesNotContain("innocent");
        }
    }

    @Test
    void routesAreAuditedAsTheyDeclare() {
        here.register("audited", "127.8.0.1", "");
        here.register("audited", "127.8.0.2", "");
        here.remove("audited", "127.8.0.1");
        here.call("PUT", "admin/ns/drain?ip=127.8.0.3");
        here.exchange("GET", "admin/core/ops/backup");
        here.exchange("POST", "auth/user/login?username=stranger&password=wrong");
        String log = "admin/core/ops/flight?";

        here.await("admin/ns/catalog/service?serviceName=audited", "cause", "operator");
        here.await(log + "ip=127.8.0.3", "kind", "drained");
        here.await(log + "user=stranger", "kind", "refused");
        Await.until(
                "the backup's entry",
                AdminApi.WAIT,
                () -> here.get(log + "kind=operated").toString().contains("GET /v3/admin/core/ops/backup"));
    }

    @Test
    void aUserReadsTheOwnPermissionsInTheirParts() {
        AdminApi user = here.reader("granted", ":shop*:config/*.yaml");

        assertThat(user.get("admin/core/access/grants"))
                .hasToString("[{\"namespaceId\":\"public\",\"groupName\":\"shop*\",\"name\":\"*.yaml\","
                        + "\"services\":false,\"configuration\":true,\"actions\":[\"discover\"]}]");
        assertThat(here.values("admin/core/access/grants", "namespaceId")).containsExactly("*");
    }

    @Test
    void theHistoryOfANamespaceHasItsChangesByTheOldRoutesToo() {
        here.call("POST", "../v1/console/namespaces?customNamespaceId=renamed&namespaceName=a");
        here.call("PUT", "../v1/console/namespaces?namespace=renamed&namespaceShowName=b");

        here.await(
                "admin/ns/history?audit=true&namespaceId=renamed",
                "detail",
                "namespace=renamed namespaceShowName=b",
                "customNamespaceId=renamed namespaceName=a");
    }

    @Test
    void everyMemberReportsItsVersionAndStart() {
        assertThat(here.values("admin/core/state/summary", "version"))
                .containsExactly(AboutCommand.version(), AboutCommand.version());
        assertThat(here.values("admin/core/state/summary", "startedMillis")).hasSize(2);
    }

    @Test
    void membersAreListedWithTheirReleasedFields() {
        assertThat(here.get("admin/core/cluster/member"))
                .hasSize(2)
                .allSatisfy(member -> assertThat(member.propertyNames())
                        .containsExactly("id", "address", "clusterAddress", "raftAddress", "leader", "self"));
        assertThat(here.values("admin/core/cluster/member", "self")).containsExactlyInAnyOrder("true", "false");
    }

    @Test
    void twoFrameworksAtOneAddressHaveOneRowThatEachOfTheirClientsFinds() {
        String ip = "127.7.0.3";
        try (Application spring = Application.connect(here, "both", "127.0.0.1");
                Application dubbo = Application.connect(here, "both", "127.0.0.1")) {
            spring.publish("both", ip);
            dubbo.publish("both", ip, "dubbo.metadata.revision", "r1");

            assertThat(here.values("admin/ns/client/service/publisher/list?serviceName=both", "clientId"))
                    .hasSize(2)
                    .allSatisfy(client -> {
                        JsonNode found = here.get("admin/ns/address?clientId=" + Http.encode(client));
                        assertThat(found.findValues("registered"))
                                .singleElement()
                                .isEqualTo(found.findValue("shown"))
                                .satisfies(settings -> assertThat(
                                                settings.path("metadata").propertyNames())
                                        .containsExactly(
                                                "version", "dubbo.metadata.revision", "preserved.register.source"));
                    });
        }
    }

    @Test
    void extendingTheDrainOfAClientKeepsItsAddresses() {
        here.register("kept", "127.7.0.1", "");
        String drain = "admin/ns/drain?clientId=" + Http.encode("127.7.0.1:80#true");
        here.call("PUT", drain + "&expiresAfterSeconds=600");
        here.remove("kept", "127.7.0.1");
        here.call("PUT", drain);
        here.call("PUT", "admin/ns/drain?ip=127.7.0.2&expiresAfterSeconds=600");

        assertThat(here.get("admin/ns/drain/list?search=127.7.&sort=expiry").findValues("addresses"))
                .map(each -> each.get(0).asString())
                .containsExactly("127.7.0.2", "127.7.0.1:80");
    }

    @ParameterizedTest
    @CsvSource({
        "admin/ns/catalog?sort=colour,sort",
        "admin/ns/catalog?pageNo=0,pageNo",
        "admin/ns/catalog?search=1+2+3+4+5+6+7+8+9,search",
        "admin/ns/consumers?pageNo=2147483647,pageNo",
        "admin/ns/consumers?port=80,ip",
        "admin/ns/consumers?verdict=true,verdict",
        "admin/ns/consumers?verdict=true&ip=127.0.0.1&behind=true,behind",
        "admin/ns/consumers?network=127.0.0.0/33,network",
        "admin/ns/consumers?zone=east&ip=127.0.0.1,ip",
        "admin/ns/catalog?state=up,state",
        "admin/ns/address,ip",
        "admin/ns/address?ip=a&clientId=b,clientId",
        "admin/ns/history?before=7,before",
        "admin/ns/history?kind=left,kind",
        "admin/ns/history?audit=perhaps,audit",
        "admin/ns/history/service?serviceName=a&atMillis=noon,atMillis",
        "admin/core/watch,call",
        "admin/core/watch?call=/v3/admin/core/ops/backup,call",
        "admin/core/watch?call=/v3/auth/key&timeoutSeconds=-1,timeoutSeconds"
    })
    void badInputNamesItsParameter(String path, String parameter) {
        Response response = here.exchange("GET", path);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("'" + parameter + "'");
    }

    @ParameterizedTest
    @CsvSource({"auth/user", "auth/role", "auth/permission", "admin/ns/override", "admin/ns/drain", "admin/cs/config"})
    void listsThatPredateSortingIgnoreAnUnknownColumn(String path) {
        String list = path + "/list?pageNo=1&pageSize=10";

        assertThat(here.get(list + "&sort=id,desc")).isEqualTo(here.get(list));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppedMemberIsNamedAndKnowsThePastAfterItsRestart() {
        there.register("past", "127.6.0.1", "");
        there.register("past", "127.6.0.2", "");
        String past = "admin/ns/history/service?serviceName=past&atMillis=";
        // An event can be dated after the answer to its call.
        Await.until(
                "the history has both",
                AdminApi.WAIT,
                () -> there.values(past + instant(), "ip").size() == 2);
        long both = instant();
        there.remove("past", "127.6.0.1");
        there.register("past", "127.6.0.3", "");
        assertThat(there.values(past + both, "ip")).containsExactly("127.6.0.1", "127.6.0.2");

        try (AdminApi.Lines lines = there.watch("admin/core/state/summary")) {
            lines.await(0, "members");
            there.server().stop();
            assertThat(lines.ended).succeedsWithin(AdminApi.WAIT);
        }
        long stopped = instant();
        for (String path : List.of(
                "core/state/summary",
                "core/access/denials",
                "ns/history",
                "ns/consumers",
                "ns/search?search=a",
                "ns/graph?serviceName=a",
                "ns/address?ip=a")) {
            assertThat(here.call("GET", "admin/" + path).path("unreachable").toString())
                    .contains(there.server().address());
        }

        here.await("admin/ns/explain?serviceName=past&ip=a&port=1&consumer=any", "reason", "unknown");

        there.server().restart();
        assertThat(there.values(past + both, "ip")).containsExactly("127.6.0.1", "127.6.0.2");
        assertThat(there.values(past + both, "complete")).containsExactly("true");
        assertThat(there.values(past + stopped, "complete")).containsExactly("false");
        assertThat(there.values(past + 1, "complete")).containsExactly("false");
    }

    /** Returns a time between all earlier and all later events. */
    private static long instant() {
        long millis = System.currentTimeMillis() + 1;
        Await.until("the clock advances", AdminApi.WAIT, () -> System.currentTimeMillis() > millis);
        return millis;
    }
}
