package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SmallDisk;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

/** A member whose disk is full stops following the Raft log, while the other two go on. */
@Tag("raft")
@Tag("slow")
class MemberBehindTest {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String PROBLEMS = "/v3/admin/core/state/problems";
    private static final String BACKUP = "/v3/admin/core/ops/backup";
    private static final String ENTRY = "/v1/cs/configs?dataId=d&group=g";

    @Test
    void laggingMemberReportsItRedirectsClientsAndRecovers() throws IOException {
        try (TestCluster cluster = TestCluster.start(3, "--registry.raft.disk-reserve=1MB")) {
            TestServer member = cluster.node(2);
            Http behind = member.http();
            Http healthy = cluster.node(0).http();
            Await.until("the administrator", SOON, () -> behind.get(BACKUP).statusCode() == 200);
            member.stop();
            Path raft = member.dataDirectory().resolve("raft");
            Path aside = Files.move(raft, raft.resolveSibling("aside"));
            try (SmallDisk disk = SmallDisk.of(raft, 16 << 20)) {
                FileSystemUtils.copyRecursively(aside, raft);
                member.restart();
                try (SdkConnection client = SdkConnection.register(member.port())) {
                    Path ballast = disk.fill();
                    String text = "x".repeat(500_000);
                    Await.until(
                            "written",
                            SOON,
                            () -> healthy.body(Http.FORM, "content=" + text)
                                            .post(ENTRY)
                                            .statusCode()
                                    == 200);

                    Await.until("unready", SOON, () -> !member.isReady());
                    client.awaitPush("ConnectResetRequest");
                    try (SdkConnection next = SdkConnection.open(member.port())) {
                        assertThat(next.check().type()).isEqualTo("ErrorResponse");
                    }
                    assertThat(behind.get(ENTRY).statusCode()).isEqualTo(503);
                    assertThat(behind.get("/v1/ns/instance/list?serviceName=a").statusCode())
                            .isEqualTo(503);
                    Await.until(
                            "a problem", SOON, () -> healthy.get(PROBLEMS).ok().contains("does not catch up"));
                    assertThat(behind.get("/actuator/prometheus").ok())
                            .containsPattern("registry_problems\\{kind=\"state-stale\"} 1")
                            .containsPattern("registry_raft_staleness_seconds \\d\\d+\\.");
                    Response refused = behind.get(BACKUP);
                    assertThat(refused.statusCode()).isEqualTo(503);
                    assertThat(refused.body()).contains("allowStale=true");
                    assertThat(behind.get(BACKUP, "allowStale", true).ok()).doesNotContain(text);

                    Files.delete(ballast);

                    member.awaitReady();
                    Await.until(
                            "caught up", SOON, () -> behind.get(ENTRY).body().equals(text));
                    assertThat(behind.get(BACKUP).ok()).contains(text);
                } finally {
                    member.stop();
                }
            }
        }
    }
}
