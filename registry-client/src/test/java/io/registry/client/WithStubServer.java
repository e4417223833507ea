package io.registry.client;

import io.registry.api.NamingService;
import io.registry.client.stub.Await;
import io.registry.client.stub.StubServer;
import io.registry.proto.envelope.Envelope;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A client, and the scripted server that it is connected to. */
abstract class WithStubServer {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @SuppressWarnings("NullAway.Init")
    StubServer server;

    @SuppressWarnings("NullAway.Init")
    NamingService naming;

    @BeforeEach
    void start() {
        server = StubServer.start();
        naming = client(server.address()).build();
        // A test may script answers that must not reach the set-up.
        Await.until("connected", () -> !naming.status().server().isEmpty());
    }

    @AfterEach
    void end() {
        naming.close();
        server.close();
    }

    final RegistryClient client(String address) {
        return RegistryClient.builder()
                .serverAddr(address)
                .grpcPortOffset(0)
                .redoInterval(Duration.ofMillis(200))
                .requestTimeout(Duration.ofSeconds(2))
                .cacheDirectory(directory);
    }

    static boolean isFor(Envelope request, String type, String part) {
        return request.type().equals(type) && StubServer.body(request).contains(part);
    }
}
