package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A large text reaches all its listeners on a heap of 512 MB. Prints the time and CPU for the manual. */
@Tag("limits")
@Tag("long")
class LargeTextIT {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int TEXT_BYTES_MAX = 2 << 20;

    /** Just above a region of G1. */
    private static final int AWKWARD_BYTES = 1_060_000;

    private static final MethodDescriptor<byte[], Long> CHECKSUM = SdkConnection.UNARY.toBuilder(
                    SdkConnection.UNARY.getRequestMarshaller(), new ChecksumReader())
            .build();

    private final List<ConfigClient> listeners = new ArrayList<>();
    private final List<DrivenProcess> nacosClients = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        listeners.forEach(listener -> listener.connection().abandon());
        nacosClients.forEach(DrivenProcess::close);
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void hundredsOfReadersShareOneCopy() throws IOException {
        try (TestServer server = TestServer.prepare(Ports.free(), 512, "-XX:+UseG1GC")) {
            startWithListeners(server, 400, false);
            deliver(server, AWKWARD_BYTES, "G1, no gzip");
            // With its escapes, this text is more than a socket buffers.
            publish(server, "x" + "\1".repeat(AWKWARD_BYTES));
            for (int i = 0; i < 30; i++) {
                assertThat(readOnlyStatus(server, "/v2/cs/config")).isEqualTo("HTTP/1.1 200");
                assertThat(readOnlyStatus(server, "/v3/client/cs/config")).isEqualTo("HTTP/1.1 200");
            }
            disconnect();
        }
    }

    @ParameterizedTest
    @CsvSource({"G1, false", "Serial, false", "G1, true"})
    void aThousandListenersGetTheText(String collector, boolean gzip) throws IOException {
        try (TestServer server = TestServer.prepare(Ports.free(), 512, "-XX:+Use" + collector + "GC")) {
            startWithListeners(server, 997, gzip);
            for (ClientVersion version : List.of(ClientVersion.V1_4, ClientVersion.V2_5, ClientVersion.V3_2)) {
                DrivenProcess client = NacosClient.startConfig(version, server.address());
                nacosClients.add(client);
                client.call("listen", "a", "G");
                ConfigClientsIT.awaitLast(client, "a", "first");
            }
            for (int bytes : List.of(AWKWARD_BYTES, TEXT_BYTES_MAX)) {
                deliver(server, bytes, collector + (gzip ? ", gzip" : ", no gzip"));
            }
            disconnect();
        }
    }

    private void startWithListeners(TestServer server, int count, boolean gzip) {
        server.launch();
        server.awaitReady();
        publish(server, "first");
        for (int i = 0; i < count; i++) {
            SdkConnection connection = gzip
                    ? SdkConnection.registerWithGzip(server.port())
                    : SdkConnection.registerWithWindow(server.port(), 1 << 20);
            listeners.add(new ConfigClient(connection, "G", ""));
            assertThat(listeners.get(i).listen("", "a").resultCode()).isEqualTo(200);
        }
    }

    private static void publish(TestServer server, String text) {
        server.http()
                .form("dataId", "a", "group", "G", "content", text)
                .post("/v1/cs/configs")
                .ok();
    }

    private void deliver(TestServer server, int bytes, String conditions) {
        String text = IntStream.range(0, bytes / 20)
                .mapToObj(i -> "route." + i + ".target: \"service-" + i * 31 % 997 + "\"\n")
                .collect(Collectors.joining())
                .substring(0, bytes);
        List<CompletableFuture<Long>> received = listeners.stream()
                .map(listener -> notified(listener).thenCompose(push -> query(listener)))
                .toList();
        Duration cpuBefore = cpu(server);
        long begun = System.nanoTime();

        publish(server, text);

        assertThat(CompletableFuture.allOf(received.toArray(CompletableFuture<?>[]::new)))
                .succeedsWithin(SOON);
        nacosClients.forEach(client -> ConfigClientsIT.awaitLast(client, "a", text));
        System.out.printf(
                "figure: %d bytes to %d listeners, %s: %d ms, server CPU %d ms%n",
                bytes,
                listeners.size() + nacosClients.size(),
                conditions,
                (System.nanoTime() - begun) / 1_000_000,
                cpu(server).minus(cpuBefore).toMillis());
        assertThat(listeners.get(0).query("a").text("content")).isEqualTo(text);
        assertThat(received.stream().map(CompletableFuture::join))
                .containsOnly(query(listeners.get(0)).join());
        assertThat(server.http().get("/actuator/prometheus").ok())
                .contains("registry_grpc_rejections_total{reason=\"refused\"} 0.0");
    }

    private static Duration cpu(TestServer server) {
        return ProcessHandle.of(server.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow();
    }

    private static CompletableFuture<Message> notified(ConfigClient listener) {
        CompletableFuture<Message> change = new CompletableFuture<>();
        listener.connection().handPushesTo(push -> {
            if (push.type().equals(ConfigClient.CHANGE)) {
                change.complete(push);
            }
        });
        return change;
    }

    private static CompletableFuture<Long> query(ConfigClient client) {
        CompletableFuture<Long> response = new CompletableFuture<>();
        ClientCall.Listener<Long> listener = new ClientCall.Listener<>() {
            @Override
            public void onMessage(Long checksum) {
                response.complete(checksum);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                response.completeExceptionally(status.asRuntimeException());
            }
        };
        client.connection()
                .call(
                        CHECKSUM,
                        CallOptions.DEFAULT.withExecutor(Runnable::run),
                        "ConfigQueryRequest",
                        client.body("a"),
                        listener)
                .request(1);
        return response;
    }

    private String readOnlyStatus(TestServer server, String path) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.setSoTimeout((int) SOON.toMillis());
        socket.connect(new InetSocketAddress(server.host(), server.port()));
        String request = "GET /nacos" + path + "?dataId=a&group=G&groupName=G HTTP/1.1\r\nHost: localhost\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }

    /** Keeps only the checksum of a response, because one JVM plays all listeners. */
    private static final class ChecksumReader implements MethodDescriptor.Marshaller<Long> {

        @Override
        public InputStream stream(Long value) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Long parse(InputStream stream) {
            try (CheckedInputStream checked = new CheckedInputStream(stream, new CRC32())) {
                checked.transferTo(OutputStream.nullOutputStream());
                return checked.getChecksum().getValue();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
