package io.registry.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.MockReceiver.Call;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.ReleasedData;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one server sends for floods, a restore, and its own problems. */
@Tag("protocols")
@Tag("long")
class QuietChatIT {

    private static final String QUICK = "--registry.notify.problem-after=3s";
    private static final Duration SOON = Duration.ofMinutes(2);

    @Test
    void floodsBecomeFewMessagesWithRightCounts() throws IOException {
        try (MockReceiver chat = new MockReceiver("chat", "wecom");
                TestServer server = start(chat, QUICK);
                NamingClient consumer = NamingClient.on(server.port())) {
            chat.await("will arrive here");
            try (NamingClient provider = NamingClient.on(server.port())) {
                for (int i = 0; i < 25; i++) {
                    assertThat(provider.register("s" + i, "127.0.0.9", 80).resultCode())
                            .isEqualTo(200);
                    assertThat(consumer.subscribe("s" + i).resultCode()).isEqualTo(200);
                }
            }
            IntStream.range(0, 1_000).parallel().forEach(i -> publish(server, "entry-" + i));

            awaitSum(chat, 25, "has lost all its instances");
            awaitSum(chat, 1_000, "(?m)^Created |not listed: (\\d+)");
            for (int i = 0; i < 25; i++) {
                assertThat(consumer.unsubscribe("s" + i, "").resultCode()).isEqualTo(200);
            }
            awaitSum(chat, 25, "Still down: ");

            List<Call> calls = chat.calls();
            for (int i = 1; i < calls.size(); i++) {
                assertThat(Duration.ofNanos(
                                calls.get(i).nanos() - calls.get(i - 1).nanos()))
                        .isGreaterThan(Duration.ofMillis(29_990));
            }
            calls.forEach(call -> System.out.println(call.text()));
        }
    }

    /** A match counts as the number in it, or else as one. */
    private static void awaitSum(MockReceiver chat, int expected, String pattern) {
        Await.until(expected + " of " + pattern, SOON, () -> sum(chat, pattern) >= expected);
        assertThat(sum(chat, pattern)).isEqualTo(expected);
    }

    private static int sum(MockReceiver chat, String pattern) {
        return chat.accepted().stream()
                .flatMap(call -> Pattern.compile(pattern).matcher(call.text()).results())
                .map(found -> found.group().replaceAll("\\D", ""))
                .mapToInt(digits -> digits.isEmpty() ? 1 : Integer.parseInt(digits))
                .sum();
    }

    @Test
    void neitherARestoreNorARestartIsNews() throws IOException {
        try (MockReceiver hook = new MockReceiver("hook", "json");
                TestServer server = start(hook, ReleasedData.NO_EXPIRY, "--registry.access.clients=open")) {
            hook.await("target.added");

            server.http()
                    .body(HttpRequest.BodyPublishers.ofByteArray(
                            ReleasedData.file(ReleasedVersion.V1_3_0, "state.backup")))
                    .post("/v3/admin/core/ops/restore")
                    .ok();
            publish(server, "after-the-restore");

            assertThat(hook.await("after-the-restore").data("afterGap")).isEqualTo("false");
            Await.until("both are counted", SOON, () -> metric(server, "sent") == 2);
            assertThat(metric(server, "skipped")).isPositive();
            server.stop();
            server.restart();
            publish(server, "after-the-restart");
            hook.await("after-the-restart");
            assertThat(hook.calls())
                    .map(call -> call.data("dataId"))
                    .containsExactly("", "after-the-restore", "after-the-restart");
        }
    }

    /** The backup has replaced the administrator's password. */
    private static void publish(TestServer server, String dataId) {
        server.http()
                .anonymous()
                .post("/v1/cs/configs", "group", "G", "dataId", dataId, "content", "x")
                .ok();
    }

    private static double metric(TestServer server, String name) {
        return Metrics.of(server.http().anonymous()).sum("registry_notify_" + name + "_total");
    }

    @Test
    void anExpiringCertificateAndAFailedBackupAreSent(@TempDir Path directory) throws IOException {
        TestCertificates.Pair twoDays = TestCertificates.in(directory).issue("server");
        Path backups = directory.resolve("backups");
        try (MockReceiver hook = new MockReceiver("hook", "json");
                TestServer server = start(
                        hook,
                        QUICK,
                        "--registry.tls.grpc=optional",
                        "--registry.tls.certificate=" + twoDays.certificate(),
                        "--registry.tls.private-key=" + twoDays.key(),
                        "--registry.backup.directory=" + backups,
                        "--registry.backup.interval=1s")) {
            Await.until("a first backup", SOON, () -> Metrics.of(server).sum("registry_backup_latest") > 0);

            Files.move(backups, directory.resolve("moved"));
            Files.writeString(backups, "not a directory");
            publish(server, "not-backed-up");

            assertThat(hook.await("\"kind\":\"backup\"").data("subject")).isEqualTo(server.address());
            assertThat(hook.calls())
                    .filteredOn(call -> call.type().equals("problem.started"))
                    .map(call -> call.data("kind"))
                    .containsExactlyInAnyOrder("certificate", "backup");
        }
    }

    @Test
    void aDebugLogShowsNoUrl() {
        try (MockReceiver chat = new MockReceiver("chat", "wecom")) {
            List<String> options = MockReceiver.options(chat);
            options.add("--logging.level.root=debug");
            try (TestServer server = TestServer.fork(options.toArray(String[]::new))) {
                chat.await("will arrive here");
                server.stop();

                assertThat(server.log()).contains(" DEBUG ").doesNotContain(MockReceiver.TOKEN);
            }
        }
    }

    private static TestServer start(MockReceiver receiver, String... more) {
        List<String> options = MockReceiver.options(receiver);
        options.addAll(List.of(more));
        return TestServer.start(options.toArray(String[]::new));
    }
}
