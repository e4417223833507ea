package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.compat.driver.Host;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Two clients of one version, a provider and a consumer, that the tests of a class share. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class VersionedClients {

    static final Duration SOON = Duration.ofSeconds(15);

    static final String GROUP = "shop";

    private static final AtomicInteger SERVICES = new AtomicInteger();

    private final ClientVersion version;
    private NacosClient provider;
    private NacosClient consumer;

    @SuppressWarnings("NullAway.Init")
    VersionedClients(ClientVersion version) {
        this.version = version;
    }

    abstract TestServer server();

    @BeforeAll
    void startClients() {
        provider = start();
        consumer = start();
    }

    @AfterAll
    void endClients() {
        provider.close();
        consumer.close();
    }

    ClientVersion version() {
        return version;
    }

    // The sources for tests of what only some versions can do. The other versions get no case.

    Stream<ClientVersion> ifItTellsDifferences() {
        return Stream.of(version).filter(ClientVersion::tellsDifferences);
    }

    Stream<ClientVersion> ifItBatches() {
        return Stream.of(version).filter(ClientVersion::batches);
    }

    Stream<ClientVersion> ifItFuzzyWatches() {
        return Stream.of(version).filter(ClientVersion::fuzzyWatches);
    }

    Stream<ClientVersion> ifItBeats() {
        return Stream.of(version).filter(ClientVersion::beats);
    }

    Stream<ClientVersion> ifItConnects() {
        return Stream.of(version).filter(each -> !each.beats());
    }

    NacosClient provider() {
        return provider;
    }

    NacosClient consumer() {
        return consumer;
    }

    /** Starts one more client; the caller closes it. */
    NacosClient start(String... properties) {
        return NacosClient.start(version, server().address(), properties);
    }

    /** Returns a name that no other test uses. */
    String newService() {
        return version.name() + "-" + SERVICES.incrementAndGet();
    }

    /** Registers an instance that no client beats for. */
    void registerOverHttp(String service, Host host) {
        StringBuilder metadata = new StringBuilder();
        host.metadata()
                .forEach((key, value) -> metadata.append(metadata.isEmpty() ? "" : ",")
                        .append(key)
                        .append('=')
                        .append(value));
        String path = "/v1/ns/instance?serviceName=%s&groupName=%s&ip=%s&port=%d&healthy=%s&metadata=%s"
                .formatted(service, GROUP, host.ip(), host.port(), host.healthy(), metadata);
        assertThat(server().http().anonymous().post(path).body()).isEqualTo("ok");
    }

    static void awaitEvents(NacosClient client, String name, int count) {
        Await.until(
                name + " has " + count + " events",
                SOON,
                () -> client.events(name).size() >= count);
    }
}
