package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup arrives whole, whatever the JVM prints and however slow the network is. */
@Tag("storage")
@Tag("long")
class BackupDownloadIT {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void theScriptWritesOnlyTheBackupToStandardOutput() throws IOException {
        Path file = directory.resolve("piped");
        Path report = directory.resolve("report");
        Path log = directory.resolve("log");
        try (TestServer server = TestServer.start()) {
            ProcessBuilder script = new ProcessBuilder(
                            "sh", "target/bin/registry", "backup", "-", "--server=" + server.address())
                    .redirectOutput(file.toFile())
                    .redirectError(report.toFile());
            script.environment().put("JAVA_HOME", System.getProperty("java.home"));
            script.environment().put(ServerOptions.PASSWORD, Administrator.PASSWORD);
            script.environment()
                    .put(
                            "JAVA_OPTS",
                            "-XX:+PrintCommandLineFlags -Xlog:safepoint,gc* -XX:+UseSerialGC -XX:+UseStringDeduplication"
                                    + " --show-version -Xlog:class+load:file=" + log);

            assertThat(script.start().onExit().join().exitValue())
                    .as(Files.readString(report))
                    .isZero();

            assertThat(report).content().contains("-XX:+PrintCommandLineFlags");
            assertThat(shell(server.address()).ok("verify-backup", file)).contains(", whole");
            assertThat(log).content().contains("BackupCommands");
        }
    }

    /** The backup is larger than the buffers of both sockets, which take longer to drain than a request may take. */
    @Test
    void aSlowButSteadyDownloadEndsWhole() {
        try (TestServer server = TestServer.start("--server.tomcat.connection-timeout=1s");
                CutProxy network = CutProxy.to(server.port())) {
            Random random = new Random(1);
            byte[] text = new byte[60_000];
            for (int i = 0; i < 100; i++) {
                random.nextBytes(text);
                server.http()
                        .form("dataId", "entry-" + i, "group", "G", "content", encoded(text))
                        .post("/v1/cs/configs")
                        .ok();
            }
            network.throttle(400_000);
            Path file = directory.resolve("slow");

            assertThat(shell(network.address()).ok("backup", file)).contains(", whole");
            assertThat(file.toFile().length()).isGreaterThan(8_000_000);
        }
    }

    private static String encoded(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static Shell shell(String address) {
        return Shell.at(address).with(ServerOptions.PASSWORD, Administrator.PASSWORD);
    }
}
