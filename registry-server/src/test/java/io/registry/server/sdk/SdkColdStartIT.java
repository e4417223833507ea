package io.registry.server.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.FileSearch;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new JVM with default timeouts and a tenth of a core does not take its own start for an outage. */
@Tag("sdk")
@Tag("long")
class SdkColdStartIT {

    private static final String ENTRY = "cold.properties";
    private static final int CORE_DIVISOR = 10;

    /** Makes both calls before it is connected. */
    static final class Application {

        private Application() {}

        public static void main(String[] arguments) {
            RegistryClient client = client(arguments[0], Path.of(arguments[1]));
            try (NamingService naming = client.build();
                    ConfigService config = client.buildConfig()) {
                CompletableFuture<Void> registration =
                        CompletableFuture.runAsync(() -> naming.registerInstance("cold", "127.0.0.1", 80));
                System.out.println(
                        "has read " + config.getConfig(ENTRY).orElseThrow().text());
                registration.join();
                System.out.println("has registered");
            }
        }

        static RegistryClient client(String server, Path cache) {
            return RegistryClient.builder()
                    .serverAddr(server)
                    .credentials("nacos", Administrator.PASSWORD)
                    .cacheDirectory(cache);
        }
    }

    @Test
    void itRegistersAndReadsTheCurrentTextDespiteAnOlderCopy(@TempDir Path directory) throws Exception {
        Path cache = directory.resolve("cache");
        Path output = directory.resolve("output");
        try (TestServer server = TestServer.fork()) {
            publish(server, "edition=1");
            try (ConfigService earlier =
                    Application.client(server.address(), cache).buildConfig()) {
                earlier.getConfig(ENTRY);
                Await.until(
                        "a copy",
                        Duration.ofSeconds(30),
                        () -> !FileSearch.holding("edition=1", cache).isEmpty());
            }
            publish(server, "edition=2");

            throttleUntilExit(new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Application.class.getName(),
                            server.address(),
                            cache.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start());

            assertThat(Files.readString(output))
                    .contains("has read edition=2", "has registered")
                    .doesNotContain("cannot connect");
        }
    }

    private static void publish(TestServer server, String text) {
        server.http()
                .form("dataId", ENTRY, "group", "DEFAULT_GROUP", "content", text)
                .post("/v1/cs/configs")
                .ok();
    }

    /** Suspends a process while it is ahead of its share of a core. */
    private static void throttleUntilExit(Process process) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        // One shell sends all signals, since a process for each would cost more than the application does.
        try (PrintStream shell = new PrintStream(
                new ProcessBuilder("sh")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .getOutputStream(),
                true,
                UTF_8)) {
            while (!process.waitFor(20, TimeUnit.MILLISECONDS)) {
                Duration used = process.info().totalCpuDuration().orElse(Duration.ZERO);
                boolean ahead = used.toNanos() * CORE_DIVISOR > System.nanoTime() - startNanos;
                shell.println("kill -s " + (ahead ? "STOP " : "CONT ") + process.pid());
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
