package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.remote.Call;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedServer.class)
@Tag("node")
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
        assertThat(shell.ok("members")).contains(server.address(), "leader");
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
        shell.run("explain G1@@orders 127.61.0.2:80").is(1);
        shell.run("disable G1@@orders 127.61.0.2:81").is(2);
        shell.ok("enable G1@@orders 127.61.0.2:80");

        assertThat(shell.ok("instances G1@@orders")).contains("serving  7.0     a=b");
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
