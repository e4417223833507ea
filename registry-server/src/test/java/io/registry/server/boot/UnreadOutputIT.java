package io.registry.server.boot;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server's output goes through a pipe to a reader that can hang, as a container runtime or a log shipper does. */
@Tag("limits")
@Tag("long")
class UnreadOutputIT {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String AUDIT = "--registry.flight-recorder.stdout=true";
    private static final String DROPPED = "registry_log_dropped_lines_total";
    private static final int BATCH = 1_000;

    private static final Pattern NOTICE =
            Pattern.compile("WARN .*log lines were dropped.*: output=stdout lines=(\\d+)");

    private static final String THROUGH_A_PIPE = """
            cd "$0" && mkfifo pipe || exit
            cat pipe & echo $! > reader
            exec "$@" > pipe 2>&1
            """;

    @TempDir
    Path directory;

    private boolean readerHangs;

    @AfterEach
    void endReader() throws IOException {
        if (readerHangs) {
            signalReader("CONT");
        }
    }

    @Test
    void aReaderThatHangsStopsNothingAndMissesOnlyLinesOfTheLogWhichAreCounted() throws IOException {
        // Long lines fill the log's queue sooner.
        try (TestServer server = piped(AUDIT, "--logging.pattern.console=%p %-8000m%n");
                NamingClient client = NamingClient.on(server.port())) {
            signalReader("STOP");

            flood(client, "unread", 20);
            Await.until("lines are dropped", SOON, () -> {
                flood(client, Unique.name("filling"), 1);
                return Metrics.of(server).value(DROPPED) > 0;
            });

            assertServes(server);
            Await.until(
                    "the problem is listed",
                    SOON,
                    () -> server.http()
                            .get("/v3/admin/core/state/problems")
                            .ok()
                            .contains("\"log-gaps\""));
            Await.until(
                    "the audit log on disk goes on",
                    SOON,
                    () -> server.http()
                            .get("/v3/admin/core/ops/flight", "serviceName", "orders")
                            .ok()
                            .contains("127.0.0.5"));

            // The line of an instance is left out so soon after a flood.
            assertThat(server.http()
                            .post("/v1/auth/login", "username", "nobody", "password", "a wrong one")
                            .statusCode())
                    .isEqualTo(403);

            signalReader("CONT");
            Await.until(
                    "the log counts each dropped line",
                    SOON,
                    () -> NOTICE.matcher(server.log())
                                    .results()
                                    .mapToLong(notice -> Long.parseLong(notice.group(1)))
                                    .sum()
                            == Metrics.of(server).value(DROPPED));
            Await.until("the latest lines are kept", SOON, () -> server.log().contains("login refused"));
            Await.until("the last audit entry arrives", SOON, () -> auditLines(server, "127.0.0.5") > 0);
            assertThat(auditLines(server, "unread")).isEqualTo(20 * BATCH);
            assertThat(Metrics.of(server).sum("registry_flight_recorder_dropped_total"))
                    .isZero();

            signalReader("STOP");
            flood(client, "again", 10);
            server.stop();
            assertThat(server.awaitExit()).isEqualTo(143);
        }
    }

    @Test
    void aReaderThatKeepsUpGetsEveryLineOfAMassExodusAndOfTheStop() {
        try (TestServer server = piped(AUDIT)) {
            try (NamingClient client = NamingClient.on(server.port())) {
                flood(client, "leaving", 30);
            }
            Await.until("all have left", SOON, () -> Metrics.of(server).value("registry_instances") == 0);
            server.stop();

            Await.until("the last line arrives", SOON, () -> server.log().contains("\"kind\":\"stopped\""));
            String log = server.log();
            assertThat(auditLines(server, "leaving")).isEqualTo(2 * 30 * BATCH);
            assertThat(log.contains("stopping: moving the clients")).isTrue();
            assertThat(NOTICE.matcher(log).find()).isFalse();
        }
    }

    @Test
    void aLogFileThatBlocksStopsNeitherCallsNorTheOtherOutput() throws IOException {
        Path file = directory.resolve("server.log");
        assertThat(Program.assume("mkfifo").output(file.toString())).isEmpty();
        // Open and never read, so that writes block as those to a stalled disk do.
        try (RandomAccessFile unread = new RandomAccessFile(file.toFile(), "rw");
                TestServer server = TestServer.fork("--logging.file.name=" + file);
                NamingClient client = NamingClient.on(server.port())) {
            for (int round = 0; server.log().length() < 200_000; round++) {
                flood(client, "round" + round + "-", 1);
                String last = "service=public@@G1@@round" + round + "-0";
                Await.until(last, SOON, () -> server.log().contains(last));
            }

            assertServes(server);
            server.stop();
            assertThat(unread.readLine()).contains("INFO");
        }
    }

    @Test
    void aStartThatFailsEndsAlthoughItsPipeIsFull() throws IOException, InterruptedException {
        // Nobody reads this pipe, and the zeros are more than it holds.
        List<String> command = new ArrayList<>(List.of("sh", "-c", "head -c 2000000 /dev/zero & exec \"$@\"", "sh"));
        command.addAll(TestServer.script(512));
        command.add("--server.port=none");
        Process server = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(server.onExit()).succeedsWithin(Duration.ofMinutes(1));
            assertThat(server.waitFor()).isEqualTo(1);
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void aFatalErrorEndsTheProcessAlthoughTheReaderHangs() throws IOException {
        Path built = Path.of(System.getProperty("tests.jar", "target/registry-server.jar"));
        Path jar = Files.copy(built, directory.resolve("registry-server.jar"));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        try (TestServer server = piped(List.of(java, "-XX:TieredStopAtLevel=1", "-jar", jar.toString()), AUDIT);
                NamingClient client = NamingClient.on(server.port())) {
            signalReader("STOP");
            flood(client, "unread", 1);
            Files.write(jar, new byte[(int) Files.size(jar)]);

            // The first registration over HTTP needs further classes, and gets no answer.
            var unused = server.http().start("POST", "/v1/ns/instance?serviceName=orders&ip=127.0.1.1&port=80");

            assertThat(server.awaitExit()).isEqualTo(3);
        }
    }

    private static long auditLines(TestServer server, String text) {
        return server.log()
                .lines()
                .filter(line -> line.startsWith("{\"log\":\"audit\"") && line.contains(text))
                .count();
    }

    private TestServer piped(String... options) {
        return piped(TestServer.script(512), options);
    }

    private TestServer piped(List<String> command, String... options) {
        List<String> starter = new ArrayList<>(List.of("sh", "-c", THROUGH_A_PIPE, directory.toString()));
        starter.addAll(command);
        return TestServer.forkBy(
                starter,
                Stream.concat(Stream.of(TestServer.CHEAP_HASHES), Stream.of(options))
                        .toArray(String[]::new));
    }

    private void signalReader(String name) throws IOException {
        String pid = Files.readString(directory.resolve("reader")).strip();
        assertThat(Program.assume("sh").output("-c", "kill -" + name + " " + pid))
                .isEmpty();
        readerHangs = name.equals("STOP");
    }

    private static void flood(NamingClient client, String prefix, int services) {
        for (int i = 0; i < services; i++) {
            var instances = IntStream.rangeClosed(1, BATCH)
                    .mapToObj(port -> NamingClient.instance("127.0.0.9", port))
                    .toList();
            ok("BatchInstanceResponse", client.batch(prefix + i, instances));
        }
    }

    private static void assertServes(TestServer server) {
        server.http()
                .post("/v1/ns/instance", "serviceName", "orders", "ip", "127.0.0.5", "port", 80)
                .ok();
        server.http()
                .post("/v1/cs/configs", "dataId", "pool", "group", "shop", "content", "8")
                .ok();
        assertThat(server.isReady()).isTrue();
    }
}
