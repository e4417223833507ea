package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.remote.Call;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(SharedServer.class)
@Tag("routing")
@Tag("slow")
class NamingCommandsTest {

    private final Shell shell;

    @AutoClose
    private final NamingClient client;

    NamingCommandsTest(TestServer server) {
        shell = Shell.at(server.address());
        client = NamingClient.on(server.port()).namespace(shell.namespace());
    }

    @Test
    void listsAreTablesOrJsonWithoutControlSequences(TestServer server) {
        client.register("orders", NamingClient.instance("127.61.0.1", 80, "metadata", Map.of("k", "\u001b[2J\u009b")));

        assertThat(shell.ok("services")).isEqualTo("""
                GROUP  SERVICE  INSTANCES  SERVING  UNHEALTHY  DISABLED
                G1     orders   1          1        0          0
                """);
        assertThat(shell.ok("instances orders -g G1")).contains("127.61.0.1:80  DEFAULT  serving  1.0     k=?[2J?");
        assertThat(shell.ok("instances G1@@orders --json")).startsWith("[{").containsIgnoringCase("\\u001b[2J\\u009b");
        assertThat(shell.ok("members")).contains(server.address(), "leader").doesNotContain("WAY BACK");
    }

    @Test
    void anInterfaceIsFoundByItsApplicationAndDisablingItPointsToTheDrain() {
        String stock = "providers:com.example.Stock::";
        client.register(stock, NamingClient.instance("127.61.9.1", 80, "metadata", Map.of("application", "depot")));
        assertThat(shell.ok("services depot")).contains(stock);
        client.register("depot", "127.61.9.1", 80);

        assertThat(shell.run("disable -g G1", stock, "127.61.9.1:80").is(0).err())
                .contains("still serves depot,", "registry drain 127.61.9.1:80");
        assertThat(shell.run("disable -g G1 depot 127.61.9.1:80").is(0).err()).doesNotContain("drain");
    }

    @Test
    void disablingAndEnablingKeepAnOperatorsWeight(TestServer server) {
        client.register("orders", "127.61.0.2", 80);
        Call override = Call.of("PUT", "v3/admin/ns/override")
                .with(Map.of(
                        "namespaceId",
                        shell.namespace(),
                        "serviceName",
                        "G1@@orders",
                        "ip",
                        "127.61.0.2",
                        "port",
                        "80"));
        Side side = Side.of(server);
        side.call(override.with(Map.of("scope", "address", "weight", "7")));
        side.call(override.with(Map.of("scope", "incarnation", "enabled", "true", "metadata", "{\"a\":\"b\"}")));

        assertThat(shell.ok("disable G1@@orders 127.61.0.2:80")).contains("override disables it");
        assertThat(shell.run("disable G1@@orders 127.61.0.2:80").is(0).err()).doesNotContain("no other serving");
        assertThat(shell.run("explain G1@@orders 127.61.0.2:80").is(1).out())
                .containsPattern("scope incarnation has set [^.]*the metadata \\{a=b} since 20[-\\d]+T[:\\d]+Z\\.")
                .contains("scope address has set enabled=false, weight=7.0 since 20");
        shell.run("disable G1@@orders 127.61.0.2:81").is(2);
        shell.ok("enable G1@@orders 127.61.0.2:80");

        assertThat(shell.ok("instances G1@@orders")).contains("serving  7.0     a=b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "disable orders 127.61.0.2:80",
                "enable orders 127.61.0.2:80",
                "traffic set orders",
                "traffic unset orders",
                "traffic set-default --nearby",
                "traffic unset-default"
            })
    void anEmptyVariableChangesNothingInTheDefaultNamespace(String command) {
        Shell undefined = shell.with("REGISTRY_CLI_NAMESPACE", "");
        String rules = undefined.ok("traffic list");

        assertThat(undefined.run(command).is(2).err()).contains("REGISTRY_CLI_NAMESPACE: set but empty");

        assertThat(undefined.ok("traffic list")).isEqualTo(rules);
    }

    @Test
    void aDrainWaitsForTheLastSubscriber(TestServer server) {
        client.register("orders", "127.61.0.3", 80);
        assertThat(shell.run("drain 127.61.0.3 --dry-run").is(1).err()).contains("G1@@orders", "no other serving");
        try (NamingClient consumer = NamingClient.on(server.port()).namespace(shell.namespace())) {
            consumer.subscribe("orders");
            consumer.awaitNotify("orders", "127.61.0.3:80");
            consumer.connection().acks(SdkConnection.Acks.NONE);

            assertThat(shell.run("drain 127.61.0.3 --wait --timeout=1s").is(1).err())
                    .contains("that have it: 1");
        }
        assertThat(shell.ok("drain 127.61.0.3 --wait --for=1h")).contains(" until ");
        assertThat(shell.ok("undrain 127.61.0.3")).startsWith("ended");
        shell.ok("explain G1@@orders 127.61.0.3:80");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cli-pay", "127.64.1.7", "127.64.1.7:80", "127.64.1.0/24", "--zone cli-south"})
    void aDrainFindsAndAwaitsAnInstanceByEachOfItsNames(String target, TestServer server) {
        Map<String, String> metadata = Map.of("eureka.ipAddr", "127.64.1.7", "zone", "cli-south");
        client.batch(
                "orders",
                List.of(
                        NamingClient.instance("cli-pay", 80, "metadata", metadata),
                        NamingClient.instance("127.64.2.8", 80)));
        try (NamingClient consumer = NamingClient.on(server.port()).namespace(shell.namespace())) {
            consumer.subscribe("orders");
            consumer.awaitNotify("orders", "127.64.2.8:80", "cli-pay:80");
            consumer.connection().acks(SdkConnection.Acks.NONE);

            assertThat(shell.run("drain " + target + " --wait --timeout=1s")
                            .is(1)
                            .err())
                    .contains("that have it: 1", "for orders");

            consumer.awaitNotify("orders", "127.64.2.8:80");
            consumer.subscribe("orders");
            assertThat(shell.run("drain " + target + " --wait").is(0).err())
                    .contains("no subscriber has it\n", "not awaited: clients that poll");
        } finally {
            shell.ok("undrain " + target);
        }
    }

    @ParameterizedTest
    @CsvSource({"127.64.3.1, 0", "127.64.3.0/24, 1", "--zone cli-South, 1"})
    void aDrainSaysThatItMatchesNothing(String target, int code) {
        assertThat(shell.run("drain " + target + " --wait").is(code).err()).contains("no registered instance matches");
        shell.ok("undrain " + target);
    }

    @Test
    void aDrainNamesTheSubscribersThatItCannotVouchFor(TestServer server) throws IOException {
        client.batch(
                "orders", List.of(NamingClient.instance("127.64.4.1", 80), NamingClient.instance("127.64.4.2", 80)));
        client.register("mirrored", "127.64.4.1", 80);
        SdkConnection connection = SdkConnection.openFrom("127.64.4.9", server.port());
        try (NamingClient mirror = new NamingClient(connection, shell.namespace(), NamingClient.GROUP);
                DatagramSocket deaf = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            connection.check();
            connection.setup(SdkConnection.SETUP.replace("unknown", "registry-mirror"));
            connection.awaitPush("SetupAckRequest");
            mirror.subscribe("mirrored");
            server.http()
                    .header("User-Agent", "Nacos-Java-Client:v1.4.8")
                    .get("/v1/ns/instance/list?serviceName=G1@@orders&app=old&namespaceId=" + shell.namespace()
                            + "&udpPort=" + deaf.getLocalPort())
                    .ok();
            try (NamingClient retired = NamingClient.on(server.port()).namespace(shell.namespace())) {
                retired.register("retired", "127.64.4.1", 80);
                client.subscribe("retired");
            }
            Await.until(
                    "it has left",
                    Duration.ofSeconds(30),
                    () -> shell.ok("drain 127.64.4.1").contains("instances: 2"));

            assertThat(shell.run("drain 127.64.4.1 --wait").is(0).err())
                    .contains(
                            "old at 127.0.0.1 (subscriptions: 1): they may miss the push",
                            "registry-mirror at 127.64.4.9 (subscriptions: 1): they serve another site",
                            "(subscriptions: 1): they may have kept it as the last instance");
        } finally {
            shell.ok("undrain 127.64.4.1");
        }
    }

    @Test
    void zonesAndRulesAreSetShownAndRemoved() {
        client.register("orders", "127.62.1.1", 80);
        assertThat(shell.ok("zone put cli-east 127.62.1.0/24 fd00:62::/32")).contains("127.62.1.0/24,fd00:62::/32");
        shell.ok("zone put cli-west 127.62.2.0/24");
        assertThat(shell.ok("zone list")).contains("cli-west  127.62.2.0/24");
        shell.ok("traffic set-default --nearby --min-instances 1 --warm-up 1h");
        client.register("orders", "127.62.1.2", 80);

        assertThat(shell.ok("traffic show G1@@orders").replaceAll(" +", " "))
                .contains(
                        "nearby from 1 instances and 70%, warm-up 3600s",
                        "cli-east 1 1 1.0 large enough", "cli-west 0 0 0.0 spills", "127.62.1.2:80 2.0 1.0 10%");
        client.batch(
                "stock",
                List.of(
                        NamingClient.instance("127.62.1.1", 80),
                        NamingClient.instance("127.62.2.1", 80, "clusterName", "batch")));
        assertThat(shell.ok("traffic show G1@@stock")).contains("large enough, but lacks cluster batch");
        assertThat(shell.ok("traffic set G1@@orders")).isEqualTo("G1@@orders: all zones, no warm-up\n");
        assertThat(shell.ok("traffic list").lines()).hasSize(3);
        assertThat(shell.run("traffic set G1@@orders --nearby --min-percent 101")
                        .is(2)
                        .err())
                .contains("minPercent", "101");
        shell.run("traffic set G1@@orders --min-percent 50").is(2);
        assertThat(shell.run("traffic set G1@@ordres").is(0).err()).contains("there is no such service");
        shell.ok("traffic unset G1@@ordres");

        shell.ok("traffic unset G1@@orders");
        shell.ok("traffic unset-default");
        shell.run("traffic unset-default").is(1);
        shell.ok("zone delete cli-east");
        shell.ok("zone delete cli-west");
        shell.run("zone delete cli-west").is(1);
    }

    @Test
    void aDrainCoversANetworkOrAZoneAndFollowsItsNetworks() {
        client.register("orders", "127.63.1.1", 80);
        client.register("stock", NamingClient.instance("127.63.2.1", 80, "metadata", Map.of("zone", "cli-north")));

        assertThat(shell.ok("drain 127.63.1.0/24")).startsWith("drained 127.63.1.0/24 (instances: 1, services: 1)");
        client.register("later", "127.63.1.2", 80);
        assertThat(List.of(state("orders"), state("later"), state("stock")))
                .containsExactly("drained", "drained", "serving");
        assertThat(shell.run("undrain 127.63.1.1").is(0).err()).contains("another drain of 127.63.1.1 stays");
        assertThat(shell.run("drain 127.63.1.9/24").is(2).err()).contains("127.63.1.9/24", "network:127.63.1.0/24");
        assertThat(shell.ok("undrain 127.63.1.9/24")).startsWith("ended");

        assertThat(shell.ok("drain --zone cli-north")).startsWith("drained zone cli-north (instances: 1, services: 1)");
        assertThat(List.of(state("orders"), state("stock"))).containsExactly("serving", "drained");
        assertThat(shell.run("undrain 127.63.2.1").is(0).err()).contains("another drain of 127.63.2.1 stays");
        assertThat(shell.run("explain G1@@stock 127.63.2.1:80").out()).contains("The drain is zone:cli-north.");
        shell.ok("zone put cli-north 127.63.1.0/24");
        assertThat(state("orders")).isEqualTo("drained");
        shell.ok("zone delete cli-north");
        assertThat(state("orders")).isEqualTo("serving");
        shell.ok("undrain --zone cli-north");
        assertThat(state("stock")).isEqualTo("serving");

        assertThat(shell.run("drain 127.63.1.0/33").is(2).err()).contains("network", "127.63.1.0/33", "10.0.0.0/8");
        shell.run("drain 127.63.1.1 --zone cli-north").is(2);
        shell.run("drain").is(2);
    }

    @Test
    void drainsAreListedAndNoOtherWordIsDrained() {
        shell.ok("drain 127.66.0.1:80 --for 1h");
        assertThat(shell.ok("drain [cliidle] --wait --json")).contains("\"wait\":{\"confirmed\":true}");
        assertThat(shell.run("drain status").is(2).err()).contains("status is no command", "[status]");
        shell.run("drain list --wait").is(2);

        assertThat(shell.ok("drain list"))
                .containsPattern("127.66.0.1:80 +\\d{4}-")
                .containsPattern("cliidle +-")
                .doesNotContain("status", "list");
        assertThat(shell.ok("drain --json list")).contains("[\"127.66.0.1:80\"]");
        assertThat(shell.ok("undrain 127.66.0.1 --json"))
                .isEqualToIgnoringNewLines("{\"target\":\"127.66.0.1\",\"ended\":false,\"otherDrainsOfHost\":1}");
        assertThat(shell.ok("undrain 127.66.0.1:80 --json")).contains("\"ended\":true");
        shell.ok("undrain cliidle");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            instances orders             | There are instances of
            traffic show G1@@ordres      | there is no such service
            services -n cli-nowhere      | there is no namespace cli-nowhere
            traffic list -n cli-nowhere  | there is no namespace cli-nowhere
            """)
    void aNameThatDoesNotExistIsNoEmptyTable(String command, String reason) {
        client.register("orders", "127.66.1.1", 80);

        Shell.Ended ended = shell.run(command).is(1);

        assertThat(ended.out()).isEmpty();
        assertThat(ended.err()).contains(reason);
    }

    @Test
    void aDisablingEndsAfterItsTimeAndNeverEndsAWeight(TestServer server) {
        client.register("orders", "127.66.2.1", 80);
        shell.ok("disable G1@@orders 127.66.2.1:80 --for 1h");
        shell.ok("disable G1@@orders 127.66.2.1:80 --for 1s");
        shell.run("enable G1@@orders 127.66.2.1:81").is(1);
        Await.until("its end", Duration.ofSeconds(30), () -> state("orders").equals("serving"));

        server.http()
                .put(
                        "/v3/admin/ns/override?serviceName=G1@@orders&ip=127.66.2.1&port=80&scope=address&weight=7&namespaceId="
                                + shell.namespace())
                .ok();
        shell.ok("disable G1@@orders 127.66.2.1:80 --for 1h");
        assertThat(state("orders")).isEqualTo("disabled");
        shell.ok("disable G1@@orders 127.66.2.1:80 --for 1s");
        Await.until("its end", Duration.ofSeconds(30), () -> state("orders").equals("serving"));
        assertThat(server.http()
                        .get("/v3/admin/ns/override/list", "namespaceId", shell.namespace())
                        .ok())
                .contains("\"weight\":7.0")
                .doesNotContain("enabled", "expiresAtMillis");
    }

    private String state(String service) {
        return shell.ok("instances G1@@" + service).lines().toList().get(1).split(" +", -1)[2];
    }

    @Test
    void aWatchSeesAServiceAppear() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        var watch = shell.begin(out, "instances G1@@orders --watch");
        try {
            Await.until("the empty list", Duration.ofSeconds(30), () -> out.size() > 0);
            client.register("orders", "127.61.0.4", 80);
            Await.until(
                    "the instance",
                    Duration.ofSeconds(30),
                    () -> out.toString(StandardCharsets.UTF_8).contains("127.61.0.4:80"));
        } finally {
            watch.cancel(true);
        }
    }
}
