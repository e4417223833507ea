package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.testkit.AnyCertificate;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("protocols")
@Tag("slow")
class ExtraPortTest {

    private static final String READINESS = "/v3/console/health/readiness";

    @Test
    void servesItsPrefixAndNothingElse() throws IOException {
        int port = Ports.free();
        SocketFactory plain = SocketFactory.getDefault();
        try (TestServer server = TestServer.start("--registry.probes.port=" + port)) {
            assertThat(get(plain, port, READINESS)).startsWith("HTTP/1.1 200").contains("\"ok\"", "nosniff");
            assertThat(get(plain, port, "/v3/console/health/liveness?a={}")).startsWith("HTTP/1.1 200");
            assertThat(get(plain, server.port(), READINESS)).startsWith("HTTP/1.1 404");
            for (String other : List.of(
                    "/",
                    "/nacos/actuator/prometheus",
                    "/v3/console/healthy",
                    "/v1/console/health/readiness",
                    "/v3/console/health/../../../actuator/prometheus",
                    "/v3/console/health/%2e%2e/%2e%2e/%2e%2e/actuator/prometheus")) {
                assertThat(get(plain, port, other))
                        .as(other)
                        .startsWith("HTTP/1.1 404")
                        .contains("not served on this port (expected: a path under /v3/console/health;");
            }
            assertThat(get(plain, port, READINESS + "?" + "a".repeat(17_000))).startsWith("HTTP/1.1 400");
            assertThat(get(plain, port, "/v3/console/health/%zz")).startsWith("HTTP/1.1 400");
        }
    }

    @Test
    @Tag("long")
    void speaksTlsLikeTheMainPortUnderItsOwnContextPath(@TempDir Path directory) throws IOException {
        TestCertificates.Pair pair = TestCertificates.in(directory).issue("server");
        SocketFactory tls = AnyCertificate.context().getSocketFactory();
        int port = Ports.free();
        try (TestServer server = TestServer.start(
                "--registry.probes.port=" + port,
                "--registry.probes.context-path=/ui/",
                "--registry.tls.http=required",
                "--registry.tls.certificate=" + pair.certificate(),
                "--registry.tls.private-key=" + pair.key())) {
            assertThat(get(tls, port, "/ui" + READINESS)).startsWith("HTTP/1.1 200");
            assertThat(get(tls, port, READINESS)).startsWith("HTTP/1.1 404");
            assertThat(get(tls, server.port(), "/nacos" + READINESS)).startsWith("HTTP/1.1 200");
            assertThat(get(SocketFactory.getDefault(), port, "/ui" + READINESS)).startsWith("HTTP/1.1 400");
        }
    }

    @Test
    @Tag("long")
    void aTakenPortFailsTheStartByItsName() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> TestServer.start("--registry.probes.port=" + taken.getLocalPort()))
                    .hasMessageContaining(
                            "not started: registry.probes.port: " + taken.getLocalPort() + " cannot be opened: ");
        }
    }

    private static String get(SocketFactory sockets, int port, String target) throws IOException {
        try (Socket socket = sockets.createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(30_000);
            String request = "GET " + target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
