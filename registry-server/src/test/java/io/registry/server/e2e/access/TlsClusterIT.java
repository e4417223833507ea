package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that speak TLS to each other, over the cluster port and the Raft port. */
@Tag("access")
@Tag("long")
class TlsClusterIT {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    @Test
    void registrationsReplicateOverTls() {
        try (TestCluster cluster = TestCluster.fork(3, options("required"))) {
            assertReachesAll("encrypted", cluster.node(0), cluster.nodes());

            assertEncrypted(cluster.nodes());
        }
    }

    /** Member by member from no TLS to nothing else, as the documentation has it, and back. */
    @Test
    void aRunningClusterIsChangedOverAndEveryMemberReplicatesAfterEachStep() {
        try (TestCluster cluster = TestCluster.fork(3)) {
            List<TestServer> members = new ArrayList<>(cluster.nodes());
            for (String step : List.of("optional", "preferred", "required", "preferred", "optional", "off")) {
                for (int i = 0; i < members.size(); i++) {
                    members.get(i).stop();
                    String[] options = step.equals("off") ? new String[0] : options(step);
                    members.set(i, cluster.changed(members.get(i), options));
                    members.get(i).restart();
                    assertReachesAll("at-" + step + "-" + i, members.get(i), members);
                }
                if (step.equals("required")) {
                    assertEncrypted(members);
                }
            }
            assertThat(members.get(0)
                            .http()
                            .get("/v1/ns/instance/list", "serviceName", "p-at-optional-0")
                            .ok())
                    .as("what was registered at the first step")
                    .contains("\"10.0.0.2\"");
        }
    }

    private String[] options(String step) {
        if (!Files.exists(directory.resolve("member.pem"))) {
            TestCertificates.in(directory).issue("member");
        }
        return new String[] {
            "--registry.tls.cluster=" + step,
            "--registry.tls.certificate=" + directory.resolve("member.pem"),
            "--registry.tls.private-key=" + directory.resolve("member.key"),
            "--registry.tls.trust-certificate=" + directory.resolve("ca.pem")
        };
    }

    /** An ephemeral instance goes over the cluster port, a persistent one over the Raft port. */
    private static void assertReachesAll(String service, TestServer by, List<TestServer> members) {
        String path = "/v1/ns/instance";
        by.http()
                .post(path, "serviceName", service, "ip", "10.0.0.1", "port", 80)
                .ok();
        by.http()
                .post(path, "serviceName", "p-" + service, "ip", "10.0.0.2", "port", 80, "ephemeral", false)
                .ok();
        for (TestServer member : members) {
            Http http = member.http();
            for (String each : List.of(service, "p-" + service)) {
                Await.until(
                        each + " is seen by " + member.address(),
                        PATIENCE,
                        () -> http.get(path + "/list", "serviceName", each).ok().contains("\"10.0.0."));
            }
        }
    }

    private static void assertEncrypted(List<TestServer> members) {
        for (String port : List.of("cluster", "raft")) {
            String connections = "registry_tls_" + port + "_connections_total{kind=";
            double encrypted = 0;
            for (TestServer member : members) {
                Metrics metrics = Metrics.of(member);
                encrypted += metrics.sum(connections + "\"tls\"} ");
                assertThat(metrics.value(connections + "\"plain\"}")).isZero();
            }
            assertThat(encrypted)
                    .as("encrypted connections to a " + port + " port")
                    .isPositive();
        }
    }
}
