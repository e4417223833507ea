package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/**
 * The end of a move from Nacos 3.0.3 with its default settings, as {@link RecordedNacos} replays it. All providers have
 * moved. A reader of configuration and the client of an MCP server are still connected, beside the mirror.
 */
@SuppressWarnings("NullAway.Init")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("migration")
@Tag("slow")
class Nacos3DefaultsTest {

    private RecordedNacos nacos;
    private TestServer server;
    private Side here;
    private String plan;
    private String output;

    @BeforeAll
    void planAndImport() throws IOException {
        nacos = new RecordedNacos("3-defaults");
        server = TestServer.start(
                "--registry.access.clients=open",
                "--registry.mirror.servers=" + nacos.address(),
                // The replay has no port for gRPC, so the link never connects. The comparison needs only HTTP.
                "--registry.mirror.grpc-port-offset=0",
                "--registry.mirror.direction=export",
                "--registry.mirror.username=nacos",
                "--registry.mirror.password=" + RecordedNacos.PASSWORD,
                "--registry.mirror.compare-interval=200ms");
        here = Side.of(server);
        String line = "import --from=" + nacos.address() + " --server=" + here.address();
        plan = new TransferRun(line + " --dry-run", RecordedNacos.PASSWORD).ends(1);
        output = new TransferRun(line, RecordedNacos.PASSWORD).ends(1);
    }

    @AfterAll
    void stop() {
        server.close();
        nacos.close();
    }

    @Test
    void taggedTextsAreCopiedButNotAStoppedOne() {
        JsonNode releases = here.call(Call.get("v3/admin/cs/config/gray/list").with("namespaceId", "dev3"));
        assertThat(releases.findValuesAsString("grayName")).containsExactlyInAnyOrder("beta", "tag_blue", "tag_red");
        assertThat(server.http()
                        .anonymous()
                        .get("/v1/cs/configs?tenant=dev3&group=SHOP&dataId=banner&tag=blue")
                        .body())
                .isEqualTo("for blue");
    }

    @Test
    void aDryRunLeavesTheSameItemsAsTheRealRun() {
        List<String> refused = List.of(
                "user weak",
                "role weak of weak",
                "permission r on dev3:*:* of weak",
                "permission rw on console/namespaces of wide");

        assertThat(notTaken(output)).isEqualTo(refused);
        assertThat(notTaken(plan)).isEqualTo(refused);
        assertThat(plan).contains("would create permission rw on *:*:* of wide");
    }

    private static List<String> notTaken(String report) {
        return report.lines()
                .filter(line -> line.startsWith("not taken: "))
                .map(line -> line.split(": ", -1)[1])
                .toList();
    }

    @Test
    void theImportAndTheVerdictWarnOfMcpServers() {
        assertThat(output).contains("note: the source has MCP servers");
        assertThat(examples("", "warnings", "entries-mcp"))
                .singleElement()
                .asString()
                .matches("public/mcp-server/.*-1.0.0-mcp-server.json");
    }

    @Test
    void theVerdictNamesTheClientsThatNeitherRegisterNorSubscribe() {
        String reader = "reader3 127.0.0.1 (config: public)";

        assertThat(examples("", "reasons", "clients-there")).containsExactly("agent 127.0.0.1 (ai)", reader);
        assertThat(examples("public", "reasons", "clients-there")).containsExactly(reader);
        assertThat(items("dev3", "reasons", "clients-there")).isEmpty();
    }

    /** Waits for an item of the verdict on switching off. */
    private List<String> examples(String namespace, String list, String reason) {
        Await.until(
                reason,
                Duration.ofSeconds(30),
                () -> !items(namespace, list, reason).isEmpty());
        return items(namespace, list, reason)
                .get(0)
                .path("examples")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private List<JsonNode> items(String namespace, String list, String reason) {
        return here.call(Call.get("v3/admin/core/mirror").with("namespaceId", namespace))
                .at("/switchOff/" + list)
                .valueStream()
                .filter(item -> Json.text(item, "reason").equals(reason))
                .toList();
    }
}
