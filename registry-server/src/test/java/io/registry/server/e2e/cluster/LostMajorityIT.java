package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.SteadyWriter;
import io.registry.server.testkit.SteadyWriter.Outcome;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** The manual's procedure, step by step, with the jar's command. */
@Tag("raft")
class LostMajorityIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String MEMBERS = "/v3/admin/core/cluster/member";
    private static final String ENTRY = "/v1/cs/configs?group=g&dataId=";

    private record Run(int status, String output) {}

    @Test
    void aSurvivorBecomesTheOnlyMemberAndTheOthersAreAddedAgain() throws IOException, InterruptedException {
        try (TestCluster cluster = TestCluster.fork(3);
                SteadyWriter writer = SteadyWriter.through(cluster.node(1))) {
            TestServer survivor = cluster.node(1);
            List<TestServer> lost = List.of(cluster.node(0), cluster.node(2));
            Http http = survivor.http();
            Await.until(
                    "the administrator",
                    SOON,
                    () -> http.get("/v3/auth/user/list?pageNo=1&pageSize=1").statusCode() == 200);
            http.post("/v3/auth/user", "username", "zoe", "password", "not a real password")
                    .ok();
            http.post("/v1/ns/instance?serviceName=db&ip=127.0.0.9&port=9&ephemeral=false")
                    .ok();
            http.post(ENTRY + "before&content=kept").ok();
            writer.await(Outcome.ACKNOWLEDGED);
            lost.forEach(TestServer::kill);
            for (TestServer node : lost) {
                node.deleteData();
                // As a supervisor would.
                node.launch();
            }
            String data = survivor.dataDirectory().toString();
            assertThat(force("--yes", data).output()).contains("is in use by another process");
            writer.await(Outcome.REFUSED);
            survivor.kill();

            Path copy = survivor.dataDirectory().resolveSibling("copy");
            FileSystemUtils.copyRecursively(survivor.dataDirectory(), copy);
            Run preview = force(copy.toString());
            assertThat(preview.status()).isZero();
            assertThat(preview.output())
                    .startsWith("survivor " + survivor.address() + ": term ")
                    .containsPattern("1 services, [1-9]\\d* configuration entries, 0 namespaces, 2 users")
                    .contains("MAY BE LOST", "Nothing was changed");
            Run forced = force("--yes", data);
            assertThat(forced.status()).as(forced.output()).isZero();
            survivor.restart();

            assertThat(http.get(ENTRY + "before").ok()).isEqualTo("kept");
            http.post(ENTRY + "after&content=new").ok();
            for (TestServer node : lost) {
                Await.until(
                        "added",
                        SOON,
                        () -> http.post(MEMBERS, "address", node.address()).statusCode() == 200);
                node.awaitReady();
            }
            writer.checkOn(cluster.nodes());
            survivor.kill();
            for (TestServer node : lost) {
                Http joined = node.http();
                Await.until(
                        "a new leader",
                        SOON,
                        () -> joined.post(ENTRY + "last&content=x").statusCode() == 200);
                assertThat(joined.get(ENTRY + "before").ok()).isEqualTo("kept");
                assertThat(joined.get(ENTRY + "after").ok()).isEqualTo("new");
                assertThat(joined.get("/v3/auth/user/list?pageNo=1&pageSize=9").ok())
                        .contains("zoe");
                assertThat(joined.get("/v1/ns/instance/list?serviceName=db").ok())
                        .contains("127.0.0.9");
            }
        }
    }

    @Test
    void directoryWithoutARaftLogIsRejected(@TempDir Path empty) throws IOException, InterruptedException {
        assertThat(force().status()).isEqualTo(2);
        Run run = force("--yes", empty.toString());

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.output()).contains("has no Raft log");
        assertThat(empty).isEmptyDirectory();
    }

    private static Run force(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(TestServer.script(128));
        command.add("force-new-cluster");
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }
}
