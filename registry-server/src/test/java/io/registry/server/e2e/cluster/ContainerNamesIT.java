package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members, the Java client and the commands use names with underscores. Only a new JVM takes a hosts file. */
@Tag("delivery")
@Tag("long")
class ContainerNamesIT {

    private static final Duration WAIT = Duration.ofSeconds(90);

    private final List<TestServer> nodes = new ArrayList<>();

    @TempDir
    Path directory;

    /** Logs in over HTTP, registers over gRPC, and stays until its input ends. */
    public static final class Provider {
        private Provider() {}

        public static void main(String[] args) throws IOException {
            try (NamingService naming = RegistryClient.builder()
                    .serverAddr(args[0])
                    .credentials("nacos", Administrator.PASSWORD)
                    .build()) {
                naming.registerInstance("stock", "127.0.0.9", 80);
                System.in.readAllBytes();
            }
        }
    }

    @AfterEach
    void stop() {
        nodes.parallelStream().forEach(TestServer::close);
    }

    @Test
    void threeMembersShareAnInstanceThatACommandThenLists() throws IOException, InterruptedException {
        // Unlike DNS and the system's file, the JDK's hosts file is case-sensitive.
        String hosts = "-Djdk.net.hosts.file="
                + Files.writeString(
                        directory.resolve("hosts"), "127.0.0.1 localhost reg_1 reg_2 reg_3 REG_1 REG_2 REG_3\n");
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        for (int i = 0; i < 3; i++) {
            nodes.add(TestServer.prepare(
                    ports.get(i),
                    256,
                    hosts,
                    "--registry.access.mode=required",
                    "--registry.cluster.secret=a secret of the tests",
                    "--registry.cluster.members=reg_1:%d,reg_2:%d,reg_3:%d"
                            .formatted(ports.get(0), ports.get(1), ports.get(2)),
                    "--registry.cluster.advertise=REG_" + (i + 1) + ":" + ports.get(i)));
        }
        nodes.forEach(TestServer::launch);
        nodes.forEach(TestServer::awaitReady);

        Process provider = java(hosts, Provider.class.getName(), "reg_1:" + ports.get(0))
                .redirectOutput(
                        nodes.get(0).logFile().resolveSibling("provider.log").toFile())
                .start();
        try {
            for (TestServer node : nodes) {
                Await.until(
                        "the instance on " + node.address(),
                        WAIT,
                        Duration.ofMillis(200),
                        () -> node.http()
                                .get("/v1/ns/instance/list", "serviceName", "stock")
                                .body()
                                .contains("127.0.0.9"));
            }
            ProcessBuilder instances = java(
                    hosts,
                    "io.registry.server.boot.RegistryServer",
                    "instances",
                    "stock",
                    "--server",
                    "reg_3:" + ports.get(2));
            instances.environment().put("REGISTRY_ACCESS_ADMIN_PASSWORD", Administrator.PASSWORD);
            Process command = instances.start();
            assertThat(new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("127.0.0.9");
            assertThat(command.waitFor()).isZero();
        } finally {
            provider.destroyForcibly().waitFor();
        }
    }

    private ProcessBuilder java(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + directory,
                "-cp",
                System.getProperty("java.class.path"));
        builder.command().addAll(List.of(arguments));
        return builder.redirectErrorStream(true);
    }
}
