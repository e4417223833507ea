package io.registry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.InstanceSelector;
import io.registry.client.stub.Await;
import io.registry.client.stub.StubServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the listeners of a client get the list that an earlier client has left on disk. */
class RestartedClientTest extends WithStubServer {

    private static final String SUBSCRIBE = "SubscribeServiceRequest";
    private static final ServiceKey SERVICE = new ServiceKey("public", "DEFAULT_GROUP", "s");
    private static final Instance ON_DISK = Instance.of("10.0.0.1", 80);

    private final List<List<String>> heard = new CopyOnWriteArrayList<>();
    private int port;

    @BeforeEach
    void leaveAListOnDisk() {
        port = server.port();
        server.answer(
                request -> request.type().equals(SUBSCRIBE) ? StubServer.subscribed(SERVICE, 100, ON_DISK) : null);
        naming.getAllInstances("s");
        naming.close();
    }

    private RegistryClient restarted() {
        return client("127.0.0.1:" + port).loadCacheAtStart(true);
    }

    private void listen(NamingService client) {
        var unused = client.subscribeAsync(
                "s",
                "DEFAULT_GROUP",
                InstanceSelector.all(),
                change -> heard.add(
                        change.instances().stream().map(Instance::address).toList()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "10.0.0.2"})
    void aListenerBeginsWithTheServersList(String now) {
        server.answer(request ->
                request.type().equals(SUBSCRIBE) ? StubServer.subscribed(SERVICE, 200, Instance.of(now, 80)) : null);

        try (NamingService next = restarted().build()) {
            listen(next);

            Await.until("heard", () -> heard.contains(List.of(now + ":80")));
            assertThat(heard).hasSize(1);
        }
    }

    @Test
    void aListenerGetsTheListOnDiskInAnOutage() {
        server.close();

        try (NamingService next = restarted().build()) {
            listen(next);

            Await.until("heard", () -> heard.contains(List.of(ON_DISK.address())));
        }
    }

    @Test
    void aListenerHearsThatTheInstancesOfALookupAreGone() {
        server.close();
        CompletableFuture<Boolean> listening = new CompletableFuture<>();

        try (NamingService next = restarted().build()) {
            assertThat(next.getAllInstances("s")).hasSize(1);
            server = StubServer.start("127.0.0.1", port);
            server.answer(request ->
                    request.type().equals(SUBSCRIBE) && listening.join() ? StubServer.subscribed(SERVICE, 200) : null);
            Await.until("subscribing", () -> !server.requests(SUBSCRIBE).isEmpty());
            listen(next);
            listening.complete(true);

            Await.until("heard of the empty list", () -> heard.contains(List.<String>of()));
        } finally {
            listening.complete(true);
        }
    }

    @Test
    void afterASubscriptionHasTimedOutNobodyWaitsForTheSilentServer() throws IOException {
        server.close();

        try (ServerSocket silent = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
                NamingService next = client("127.0.0.1:" + silent.getLocalPort())
                        .loadCacheAtStart(true)
                        .transport(Transport.HTTP)
                        .requestTimeout(Duration.ofMillis(300))
                        .build()) {
            assertThatThrownBy(() -> next.subscribe("other", change -> {}))
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNREACHABLE));

            assertThat(next.getAllInstancesAsync("s", "DEFAULT_GROUP").toCompletableFuture())
                    .isCompletedWithValueMatching(instances -> instances.size() == 1);
        }
    }
}
