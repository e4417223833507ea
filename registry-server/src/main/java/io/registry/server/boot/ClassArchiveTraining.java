package io.registry.server.boot;

import io.registry.server.grpc.SdkTraining;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends typical requests to a fresh node, so that the class archive of this process holds the classes that the first
 * clients need.
 */
final class ClassArchiveTraining {

    private static final int TIMEOUT_SECONDS = 20;
    private static final int TIMES = 20;

    /** The requests of scripts, 1.x clients and Prometheus. */
    private static final List<String> CALLS = List.of(
            "GET /nacos/actuator/health/readiness",
            "GET /nacos/actuator/health/liveness",
            "POST /nacos/v1/ns/instance?serviceName=rehearsal-http&ip=127.0.0.1&port=1",
            "PUT /nacos/v1/ns/instance/beat?serviceName=rehearsal-http&ip=127.0.0.1&port=1",
            "GET /nacos/v1/ns/instance/list?serviceName=rehearsal-http",
            "GET /nacos/v2/ns/instance/list?serviceName=rehearsal-http",
            "GET /nacos/v3/client/ns/instance/list?serviceName=rehearsal-http",
            "GET /nacos/v1/ns/service/list?pageNo=1&pageSize=10",
            "GET /nacos/v1/ns/service/names",
            "DELETE /nacos/v1/ns/instance?serviceName=rehearsal-http&ip=127.0.0.1&port=1",
            "POST /nacos/v1/ns/instance?serviceName=rehearsal-kept&ip=127.0.0.2&port=1&ephemeral=false",
            "DELETE /nacos/v1/ns/instance?serviceName=rehearsal-kept&ip=127.0.0.2&port=1&ephemeral=false",
            "GET /nacos/v1/console/server/state",
            "GET /nacos/actuator/prometheus");

    private final InetAddress address;
    private final int httpPort;
    private final int sdkPort;

    ClassArchiveTraining(InetAddress address, int httpPort, int sdkPort) {
        this.address = address;
        this.httpPort = httpPort;
        this.sdkPort = sdkPort;
    }

    /** Fails at the first unexpected response. */
    void run() throws IOException, InterruptedException {
        for (int i = 0; i < TIMES; i++) {
            for (String call : CALLS) {
                call(call);
            }
        }
        SdkTraining.play(address, sdkPort);
    }

    private void call(String call) throws IOException {
        try (Socket socket = new Socket(address, httpPort)) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
            String request = call + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!answer.startsWith("HTTP/1.1 200")) {
                throw new IOException(call + " was answered with: " + answer);
            }
        }
    }
}
