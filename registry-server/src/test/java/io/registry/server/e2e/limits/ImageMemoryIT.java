package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with the options of the image, whose JVM is told that it has the chart's memory limit. */
@Tag("capacity")
@Tag("long")
@EnabledOnOs(OS.LINUX)
class ImageMemoryIT {

    private static final int LIMIT_MB = 1024;
    private static final int COMMAND_MB = 100;
    private static final String QUERY = "ConfigQueryRequest";
    private static final Duration NACOS_CLIENT_TIMEOUT = Duration.ofSeconds(3);

    private final List<SdkConnection> clients = new ArrayList<>();

    @AfterEach
    void disconnect() {
        clients.forEach(SdkConnection::abandon);
    }

    @Test
    void aLargeStoreAndSlowReadersLeaveRoomForACommand() throws IOException {
        String text = text(500_000);

        try (TestServer server = forkAsImage();
                ConfigClient writer = ConfigClient.on(server, "G")) {
            for (int i = 0; i < 660; i++) {
                assertThat(writer.publish("entry-" + i % 220, i + text).resultCode())
                        .isEqualTo(200);
            }
            stall(server, 400, writer.body("entry-0"));

            String status = Files.readString(Path.of("/proc/" + server.pid() + "/status"));
            assertThat(Long.parseLong(find("RssAnon:\\s+(\\d+)", status)) / 1024)
                    .isLessThan(LIMIT_MB - COMMAND_MB);
            assertThat(Metrics.of(server).value("registry_grpc_leaving_bytes")).isLessThan(40 << 20);
            assertThat(server.log()).doesNotContain("memory of the container");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {40_000, 1_000_000})
    void stalledReadersLeaveAnotherOneItsResponseWithinTheTimeoutOfNacosClient(int bytes) throws IOException {
        try (TestServer server = forkAsImage();
                ConfigClient healthy = ConfigClient.on(server, "G")) {
            assertThat(healthy.publish("large", text(1_000_000)).resultCode()).isEqualTo(200);
            assertThat(healthy.publish("wanted", text(bytes)).resultCode()).isEqualTo(200);
            assertThat(healthy.query("wanted").text("content")).isEqualTo(text(bytes));
            stall(server, 200, healthy.body("large"));

            assertThat(healthy.connection().requestAsync(QUERY, healthy.body("wanted")))
                    .succeedsWithin(NACOS_CLIENT_TIMEOUT)
                    .matches(response -> response.text("content").equals(text(bytes)));
        }
    }

    @Test
    void readersBehindASlowNetworkAreNotTakenForStalled() throws IOException {
        String text = text(1_000_000);
        try (TestServer server = forkAsImage();
                CutProxy network = CutProxy.to(server.port());
                ConfigClient writer = ConfigClient.on(server, "G")) {
            assertThat(writer.publish("large", text).resultCode()).isEqualTo(200);
            for (int i = 0; i < 60; i++) {
                clients.add(SdkConnection.register(network.port()));
            }
            network.throttle(200_000);

            var responses = clients.stream()
                    .map(client -> client.requestAsync(QUERY, writer.body("large")))
                    .toList();

            awaitUnread(server);
            for (var response : responses) {
                assertThat(response)
                        .succeedsWithin(Duration.ofMinutes(1))
                        .matches(each -> each.text("content").equals(text));
            }
        }
    }

    private static String text(int length) {
        byte[] random = new byte[length / 2];
        new Random(1).nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    private static TestServer forkAsImage() throws IOException {
        String image = Files.readString(Path.of("../docker/Dockerfile"));
        // In a container of this size, the JVM chooses the serial collector.
        List<String> starter = new ArrayList<>(List.of(
                "env",
                find("(MALLOC_\\w+=\\d+)", image),
                "JAVA_OPTS=-XX:MaxRAM=" + LIMIT_MB + "m -XX:+UseSerialGC " + find("JAVA_OPTS=\"(.*)\"", image)));
        starter.addAll(TestServer.script());
        return TestServer.forkBy(starter);
    }

    /** Returns when the server has all queries, of which the clients read nothing. */
    private void stall(TestServer server, int count, String query) {
        for (int i = 0; i < count; i++) {
            clients.add(SdkConnection.registerWithWindow(server.port(), 1024));
        }
        for (SdkConnection client : clients) {
            client.call(SdkConnection.UNARY, CallOptions.DEFAULT, QUERY, query, new ClientCall.Listener<>() {});
        }
        Await.until(
                "the queries have arrived",
                Duration.ofMinutes(1),
                () -> Metrics.of(server).sum("registry_grpc_requests_total{type=\"" + QUERY + "\"}") >= count);
        awaitUnread(server);
    }

    private static void awaitUnread(TestServer server) {
        Await.until(
                "responses are unread",
                Duration.ofMinutes(1),
                () -> Metrics.of(server).value("registry_grpc_leaving_bytes") > 30 << 20);
    }

    private static String find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
