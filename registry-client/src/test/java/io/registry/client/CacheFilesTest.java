package io.registry.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.InstanceSelector;
import io.registry.client.stub.Await;
import io.registry.client.stub.StubServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What applications begin with when their registry is away. */
class CacheFilesTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private final StubServer one = StubServer.start();
    private final StubServer other = StubServer.start();
    private final String atOne = one.address();
    private final String atOther = other.address();

    @AfterEach
    void end() {
        one.close();
        other.close();
    }

    private NamingService client(String address, Duration timeout) {
        return RegistryClient.builder()
                .serverAddr(address)
                .grpcPortOffset(0)
                .requestTimeout(timeout)
                .loadCacheAtStart(true)
                .cacheDirectory(directory)
                .build();
    }

    /** Has a client follow services of a server, each with one instance, until it is closed. */
    private void follow(StubServer server, String ip, String... services) {
        server.answer(request -> Stream.of(services)
                .filter(service -> request.type().equals("SubscribeServiceRequest")
                        && StubServer.body(request).contains('"' + service + '"'))
                .findFirst()
                .map(service -> StubServer.subscribed(
                        new ServiceKey("public", "DEFAULT_GROUP", service), 100, Instance.of(ip, 80)))
                .orElse(null));
        try (NamingService naming = client(server.address(), Duration.ofSeconds(3))) {
            for (String service : services) {
                assertThat(naming.getAllInstances(service)).hasSize(1);
            }
        }
    }

    @Test
    void aRestoredListAnswersOnceTheServersHaveProvedUnreachable() {
        follow(one, "10.0.0.1", "orders", "stock");
        one.close();

        // No call may wait for this timeout.
        try (NamingService naming = client(atOne, Duration.ofHours(1))) {
            assertThat(naming.getCachedServices()).extracting(ServiceKey::name).containsOnly("orders", "stock");
            assertThat(CompletableFuture.supplyAsync(
                            () -> naming.getAllInstances("orders").size()))
                    .succeedsWithin(Duration.ofSeconds(20))
                    .isEqualTo(1);
            ServiceListener passing = change -> {};
            var unused = naming.subscribeAsync("stock", ServiceKey.DEFAULT_GROUP, InstanceSelector.all(), passing);
            naming.unsubscribe("stock", passing);
            assertThat(naming.getAllInstancesAsync("stock")).isCompletedWithValueMatching(list -> list.size() == 1);
            Await.until("both are wanted", () -> naming.status().subscriptions() == 2);
        }
    }

    @Test
    void aRestoredListIsNotUsedIfAServerAnswers() {
        follow(one, "10.0.0.1", "orders");
        ServiceKey orders = new ServiceKey("public", "DEFAULT_GROUP", "orders");
        one.answer(request -> request.type().equals("SubscribeServiceRequest")
                ? StubServer.subscribed(orders, 200, Instance.of("10.0.0.2", 80))
                : null);

        try (NamingService naming = client(atOne, Duration.ofSeconds(3))) {
            assertThat(naming.selectOneHealthyInstanceAsync("orders").thenApply(Instance::ip))
                    .succeedsWithin(Duration.ofSeconds(20))
                    .isEqualTo("10.0.0.2");
        }
    }

    /** Returns what a client knows of a service without a server. */
    private List<String> known(String address, String service) {
        try (NamingService naming = client(address, Duration.ofMillis(500))) {
            return naming.getAllInstances(service).stream().map(Instance::ip).toList();
        } catch (RegistryException e) {
            return List.of();
        }
    }

    private Path file(String name) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(each -> each.endsWith(name)).findFirst().orElseThrow();
        }
    }

    @Test
    void twoRegistriesKeepTheirFilesApart() {
        follow(one, "10.1.0.1", "orders");
        follow(other, "10.2.0.1", "orders");
        one.close();
        other.close();

        assertThat(known(atOne, "orders")).containsExactly("10.1.0.1");
        assertThat(known(atOther, "orders")).containsExactly("10.2.0.1");
    }

    @Test
    void aFileThatCannotBeWrittenHoldsUpNoOther() throws IOException {
        follow(one, "10.1.0.1", "a-first");
        Path directoryOfFiles =
                Objects.requireNonNull(file("DEFAULT_GROUP%40%40a-first").getParent());
        Files.createDirectories(directoryOfFiles.resolve("DEFAULT_GROUP%40%40blocked/by-a-directory"));

        follow(one, "10.1.0.2", "blocked", "orders");
        one.close();

        assertThat(known(atOne, "orders")).containsExactly("10.1.0.2");
    }

    @Test
    void longNamesThatLookAlikeHaveFilesOfTheirOwn() {
        // Two texts with the same hash code, at the end of names that are too long for a file.
        String start = "o".repeat(220);
        follow(one, "10.1.0.1", start + "Aa");
        follow(one, "10.1.0.2", start + "BB");
        one.close();

        assertThat(known(atOne, start + "Aa")).containsExactly("10.1.0.1");
        assertThat(known(atOne, start + "BB")).containsExactly("10.1.0.2");
    }
}
