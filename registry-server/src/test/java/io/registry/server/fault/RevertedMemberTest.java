package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.diagnostics.MemberProblems;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.LogCapture;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("raft")
@Tag("long")
class RevertedMemberTest {

    private static final Duration SOON = Duration.ofSeconds(90);

    @ParameterizedTest
    @ValueSource(strings = {"grpc", "http"})
    void aMemberOnADiskFromBeforeTheUpgradeIsUnreadyUntilItsNextStart(String transport) throws IOException {
        try (TestCluster cluster = TestCluster.start(3, "--registry.distro.transport=" + transport)) {
            TestServer member = cluster.node(2);
            member.stop();
            Path snapshot = DataDirectories.snapshot(member);
            Path identity = snapshot.resolve("node.properties");
            Files.writeString(identity, Files.readString(identity).replace("starts=1", ""));
            member.restart();
            member.stop();
            DataDirectories.putIn(snapshot, member);

            member.launch();

            Await.until(
                    "refused",
                    SOON,
                    () -> member.passesProbe("liveness")
                            && member.http()
                                    .get("/v3/admin/core/state/problems")
                                    .body()
                                    .contains("went back in time"));
            try (LogCapture log = LogCapture.of(MemberProblems.class)) {
                Await.until("the divergence is logged", SOON, () -> {
                    assertThat(member.isReady()).isFalse();
                    return log.warnings().stream()
                            .anyMatch(line -> line.contains(cluster.node(0).address()));
                });
            }
            member.stop();
            member.restart();
            cluster.node(0)
                    .http()
                    .post("/v1/ns/instance?serviceName=orders&ip=127.0.1.1&port=80")
                    .ok();
            Await.until(
                    "listed",
                    SOON,
                    () -> member.http()
                            .get("/v1/ns/instance/list?serviceName=orders")
                            .body()
                            .contains("127.0.1.1"));
        }
    }
}
