package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** What operators are shown of Dubbo's applications, on two members. Each test has its own namespace and addresses. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("console")
@Tag("slow")
class DubboCallsTest {
    private TestCluster cluster;
    private AdminApi here;
    private AdminApi there;

    @BeforeAll
    void start() {
        cluster = TestCluster.start(2, "--registry.access.clients=report");
        here = AdminApi.of(cluster.node(0));
        there = AdminApi.of(cluster.node(1));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void theModeAndTheLogTellOperatorsFromReportedClients() {
        assertThat(here.values("admin/core/access/mode", "operators")).containsExactly("required");
        assertThat(here.server().log()).contains("access: report for clients; operators log in, but anybody may");
    }

    @Test
    void onlyProvidersStandInTheWayOfADrain() {
        try (DubboProcess job = DubboProcess.connect(here, "drain", "job", "127.71.0.1");
                DubboProcess stock = DubboProcess.connect(here, "drain", "stock", "127.71.0.2");
                DubboProcess admin = DubboProcess.connect(there, "drain", "admin", "127.71.0.3")) {
            stock.provides("a.Stock");
            job.consumes("a.Stock");
            there.await("admin/ns/catalog?namespaceId=drain", "instances", "1", "1");
            admin.subscribes("consumers:a.Stock::");

            there.await("admin/ns/drain/preview?ip=127.71.0.1", "emptiedCount", "0");
            there.await("admin/ns/drain/preview?ip=127.71.0.2", "emptiedCount", "1");
            here.await("admin/ns/consumers?ip=127.71.0.1&verdict=true", "confirmed", "true");
            here.await("admin/ns/consumers?ip=127.71.0.2&verdict=true", "confirmed", "false");
        }
    }

    @Test
    void anApplicationCountsItsProvidersOnAllHostsAndNotItsConsumers() {
        String row = "admin/ns/catalog/applications?namespaceId=mixed";
        try (DubboProcess serving = DubboProcess.connect(here, "mixed", "desk", "127.71.9.1");
                DubboProcess disabled = DubboProcess.connect(here, "mixed", "desk", "127.71.9.2");
                DubboProcess consumer = DubboProcess.connect(here, "mixed", "desk", "127.71.9.3")) {
            serving.provides("m.Desk").consumes("m.Desk");
            consumer.consumes("m.Desk");
            Map<String, String> triple = Map.of("dubbo", "2.0.2", "application", "desk", "protocol", "tri");
            disabled.consumes("m.Desk")
                    .naming()
                    .register(
                            "providers:m.Desk::",
                            NamingClient.instance(disabled.ip(), 50051, "enabled", false, "metadata", triple));

            here.await(row, "providers", "2");
            here.await(row, "processes", "3");
            assertThat(here.values(row, "serving")).containsExactly("1");
        }
    }

    @Test
    void providersWithDifferentProtocolsAreDifferentProcesses() {
        String row = "admin/ns/catalog/applications?namespaceId=moving";
        try (DubboProcess before = DubboProcess.connect(here, "moving", "desk", "127.71.10.1");
                DubboProcess after = DubboProcess.connect(here, "moving", "desk", "127.71.10.2")) {
            before.provides("m.Desk");
            Map<String, String> triple = Map.of("dubbo", "2.0.2", "application", "desk", "protocol", "tri");
            after.naming().register("providers:m.Desk::", NamingClient.instance(after.ip(), 50051, "metadata", triple));

            here.await(row, "providers", "2");
            assertThat(here.values(row, "processes")).containsExactly("2");
        }
    }

    @Test
    void aProcessCountsOnceIfItsInterfaceAndItsApplicationHaveDifferentAddresses() {
        String row = "admin/ns/catalog/applications?namespaceId=cards";
        try (DubboProcess process = DubboProcess.connect(here, "cards", "desk", "127.71.11.1")) {
            process.naming().register("desk", NamingClient.instance("127.71.11.2", 8080));
            Map<String, String> dubbo = Map.of("dubbo", "2.0.2", "application", "desk", "protocol", "dubbo");
            process.naming()
                    .register("providers:m.Desk::", NamingClient.instance(process.ip(), 20880, "metadata", dubbo));

            here.await(row, "interfaces", "1");
            assertThat(here.values(row, "processes")).containsExactly("1");
            assertThat(here.values(row, "providers")).containsExactly("1");
        }
    }

    @Test
    void servicesAreGroupedFilteredAndFoundByApplication() {
        String groups = "admin/ns/catalog/applications?namespaceId=groups";
        here.register("mail", "127.71.1.9", "&namespaceId=groups");
        assertThat(here.get(groups).has("applications")).as("without Dubbo").isFalse();
        try (DubboProcess one = DubboProcess.connect(here, "groups", "till", "127.71.1.1");
                DubboProcess two = DubboProcess.connect(there, "groups", "till", "127.71.1.2");
                DubboProcess old = DubboProcess.connect(there, "groups", "depot", "127.71.1.3");
                DubboProcess job = DubboProcess.connect(there, "groups", "job", "127.71.1.4")) {
            one.provides("b.Pay").provides("b.Ping").announces();
            two.provides("b.Pay").provides("b.Ping").announces();
            old.provides("b.Stock").provides("b.Ping").consumes("b.Pay");
            job.consumes("b.Pay");

            here.await("admin/ns/catalog?namespaceId=groups", "instances", "2", "1", "2", "3", "1", "2");
            assertThat(here.values(groups, "application")).containsExactly("depot", "job", "mail", "till");
            assertThat(here.values(groups, "processes")).containsExactly("1", "1", "1", "2");
            assertThat(here.values(groups, "interfaces")).containsExactly("2", "0", "0", "2");
            assertThat(here.values(groups, "serviceName")).containsExactly("mail");
            assertThat(here.values(groups + "&search=b.stock", "application")).containsExactly("depot");
            for (String path : List.of("catalog?application=depot", "catalog?search=DEPOT", "search?search=depot")) {
                assertThat(here.values("admin/ns/" + path, "serviceName"))
                        .containsExactlyInAnyOrder("consumers:b.Pay::", "providers:b.Ping::", "providers:b.Stock::");
            }

            AdminApi limited = here.reader("mailer", "groups:*:naming/mail");
            assertThat(limited.get(groups).has("applications")).isFalse();
            assertThat(limited.get("admin/ns/search?search=depot").toString()).doesNotContain("depot");
        }
    }

    @Test
    void subscribersAreNamedAfterTheOnlyApplicationAtTheirAddress() {
        try (DubboProcess order = DubboProcess.connect(here, "names", "order", "127.71.2.1");
                DubboProcess further = DubboProcess.connect(there, "names", "order", "127.71.2.1");
                DubboProcess job = DubboProcess.connect(there, "names", "job", "127.71.2.2");
                DubboProcess report = DubboProcess.connect(there, "names", "report", "127.71.2.3");
                DubboProcess pure = DubboProcess.connect(there, "names", "pure", "127.71.2.4")) {
            order.provides("c.Order").consumes("c.Stock");
            further.subscribes("providers:c.Order::").subscribes("providers:c.Stock::");
            job.consumes("c.Stock");
            report.consumes("c.Stock");
            pure.subscribes("providers:c.Stock::");

            String stock = "?namespaceId=names&serviceName=providers:c.Stock::";
            here.await(
                    "admin/ns/consumers" + stock + "&sort=address",
                    "inferredApplication",
                    "order",
                    "order",
                    "job",
                    "report");
            assertThat(here.get("admin/ns/graph" + stock).path("callers"))
                    .extracting(node -> node.path("application").asString("") + " x" + node.path("subscriptions"))
                    .containsExactly("order x2", "job x1", "report x1", " x1");
        }
    }

    @Test
    void generatedEntriesAreLeftOutOnlyOnRequestAndEachFoldedWriteIsCountedOnce() {
        String history = "admin/ns/history?namespaceId=folded&kind=operated";
        String entries = "admin/cs/config/list?namespaceId=folded";
        Entries person = new Entries(here);
        try (DubboProcess one = DubboProcess.connect(here, "folded", "one", "127.71.3.1");
                DubboProcess two = DubboProcess.connect(there, "folded", "two", "127.71.3.2")) {
            one.describes("d.A");
            person.publish("folded", "dubbo/one.configurators", "enabled: true", "");
            one.describes("d.B");
            here.await(history + "&fold=true", "folded", "4");
            one.describes("d.C");
            two.describes("d.D");
            person.publish("folded", "mapping/d.A", "one,two", "");
            one.describes("d.E");
        }

        here.await(history + "&fold=true", "folded", "10");
        assertThat(here.values(history + "&fold=true", "cause")).hasSize(2).doesNotContain("ConfigPublishRequest");
        assertThat(here.values(history, "generated")).hasSize(10);
        List<Integer> folded = new ArrayList<>();
        JsonNode page = here.get(history + "&fold=true&limit=1");
        folded.add(page.path("folded").asInt());
        while (page.has("next")) {
            page = here.get(
                    history + "&fold=true&limit=1&before=" + page.path("next").asString());
            folded.add(page.path("folded").asInt());
        }
        assertThat(folded).containsExactly(8, 2);

        assertThat(here.values(entries, "dataId")).hasSize(11);
        assertThat(here.values(entries + "&generated=true", "dataId")).hasSize(10);
        assertThat(here.values(entries + "&generated=false", "dataId")).containsExactly("one.configurators");
    }

    @Test
    void aCallerWithoutALoginIsOneRowWithTheApplicationAtItsAddress() {
        try (DubboProcess cart = DubboProcess.connect(here, "logins", "basket", "127.71.4.1");
                DubboProcess further = DubboProcess.connect(there, "logins", "basket", "127.71.4.1")) {
            cart.provides("e.Cart").consumes("e.Stock").describes("e.Cart");
            further.subscribes("last");

            String denials = "admin/core/access/denials?search=127.71.4.1";
            here.await(denials, "applicationAtAddress", "basket");
            assertThat(here.values(denials, "count")).containsExactly("7");
            assertThat(here.values(denials, "resource")).containsExactly("logins:DEFAULT_GROUP:naming/last");
            assertThat(here.get("admin/core/access/report").path("refusals"))
                    .filteredOn(row -> row.path("address").asString().equals("127.71.4.1"))
                    .extracting(row -> row.path("applicationAtAddress").asString() + " " + row.path("count"))
                    .containsExactly("basket 6");
        }
    }

    @Test
    void anApplicationThatLogsInIsNotCalledTheCallerWithoutALogin() {
        String address = "127.71.5.1";
        try (Application pay = Application.connect(here, "pay", address);
                Application job = Application.connect(here, "unknown", address)) {
            pay.publish("pay", address);
            readWithoutLogin(job);

            assertThat(reportRows(address))
                    .hasSize(2)
                    .noneMatch(row -> row.has("application"))
                    .allMatch(
                            row -> row.path("applicationAtAddress").asString("").equals("pay"));

            try (Application named = Application.connect(here, "billing", address)) {
                readWithoutLogin(named);
            }

            assertThat(reportRows(address))
                    .hasSize(2)
                    .noneMatch(row -> row.has("applicationAtAddress"))
                    .allMatch(row -> row.path("application").asString("").equals("billing"));
        }
    }

    private static void readWithoutLogin(Application caller) {
        caller.connection().request("ConfigQueryRequest", "{\"group\":\"G\",\"dataId\":\"job.yaml\"}", Map.of());
    }

    /** Returns the row of the member's own report, and that of the whole cluster's. */
    private List<JsonNode> reportRows(String address) {
        return Stream.concat(
                        here.get("admin/core/access/report")
                                .path("refusals")
                                .valueStream()
                                .filter(row -> row.path("address").asString().equals(address)),
                        there.get("admin/core/access/denials?search=" + address)
                                .path("pageItems")
                                .valueStream())
                .toList();
    }
}
