package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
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

/** A server with the options of the image, whose JVM is told that it has the chart's memory limit. */
@Tag("limits")
@Tag("long")
@EnabledOnOs(OS.LINUX)
class ImageMemoryIT {

    private static final int LIMIT_MB = 1024;
    private static final int COMMAND_MB = 100;

    private final List<SdkConnection> clients = new ArrayList<>();

    @AfterEach
    void disconnect() {
        clients.forEach(SdkConnection::abandon);
    }

    @Test
    void aLargeStoreAndSlowReadersLeaveRoomForACommand() throws IOException {
        String image = Files.readString(Path.of("../docker/Dockerfile"));
        byte[] random = new byte[250_000];
        new Random(1).nextBytes(random);
        String text = HexFormat.of().formatHex(random);
        // In a container of this size, the JVM chooses the serial collector.
        List<String> starter = new ArrayList<>(List.of(
                "env",
                find("(MALLOC_\\w+=\\d+)", image),
                "JAVA_OPTS=-XX:MaxRAM=" + LIMIT_MB + "m -XX:+UseSerialGC " + find("JAVA_OPTS=\"(.*)\"", image)));
        starter.addAll(TestServer.script());

        try (TestServer server = TestServer.forkBy(starter);
                ConfigClient writer = ConfigClient.on(server, "G")) {
            for (int i = 0; i < 660; i++) {
                assertThat(writer.publish("entry-" + i % 220, i + text).resultCode())
                        .isEqualTo(200);
            }
            for (int i = 0; i < 400; i++) {
                SdkConnection client = SdkConnection.registerWithWindow(server.port(), 1024);
                clients.add(client);
                client.call(
                        SdkConnection.UNARY,
                        CallOptions.DEFAULT,
                        "ConfigQueryRequest",
                        writer.body("entry-0"),
                        new ClientCall.Listener<>() {});
            }
            Await.until(
                    "responses are unread",
                    Duration.ofMinutes(1),
                    () -> Metrics.of(server).value("registry_grpc_leaving_bytes") > 30 << 20);

            String status = Files.readString(Path.of("/proc/" + server.pid() + "/status"));
            assertThat(Long.parseLong(find("RssAnon:\\s+(\\d+)", status)) / 1024)
                    .isLessThan(LIMIT_MB - COMMAND_MB);
            assertThat(Metrics.of(server).value("registry_grpc_leaving_bytes")).isLessThan(40 << 20);
            assertThat(server.log()).doesNotContain("memory of the container");
        }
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
