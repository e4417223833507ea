package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.compat.driver.Host;
import io.registry.server.console.AdminApi;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SavedInstances;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * What clients are promised when their server ends and is started again, on the same port with the same data. The
 * clients of all versions see one and the same restart, since a start and the lease of what came from disk are long.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RestartContract {

    private static final Duration SOON = Duration.ofSeconds(15);

    /** Longer than a start takes on a busy machine. */
    private static final String LEASE = "--registry.distro.owner-lease=25s";

    private static final Duration LEASE_IS_OVER = Duration.ofSeconds(90);

    /** The first call of a new JVM beside twenty others can outlast the default. */
    private static final String PATIENT = "namingRequestTimeout=15000";

    private static final String GROUP = "shop";
    private static final Host HOST = Host.of("10.1.1.1", 8080).with(Map.of("k", "v"));
    private static final Host OTHER = Host.of("10.1.1.2", 8080);

    private final Set<ClientVersion> versions;
    private final Map<ClientVersion, NacosClient> providers = new EnumMap<>(ClientVersion.class);
    private final Map<ClientVersion, NacosClient> consumers = new EnumMap<>(ClientVersion.class);
    private final TestServer server = TestServer.fork(LEASE, "--registry.distro.snapshot-interval=1s");

    RestartContract(Set<ClientVersion> versions) {
        this.versions = versions;
    }

    /** Ends the server in the way that the class is about. */
    abstract void end(TestServer running);

    Set<ClientVersion> versions() {
        return versions;
    }

    Stream<ClientVersion> fuzzyWatchingVersions() {
        return versions.stream().filter(ClientVersion::fuzzyWatches);
    }

    @BeforeAll
    void restartUnderTheClients() {
        versions.forEach(this::startClients);
        ClientVersion any = versions.iterator().next();
        try (NacosClient leaving = NacosClient.start(any, server.address())) {
            leaving.register(GROUP, "of-one-that-stays-away", HOST);
            awaitOnDisk("of-one-that-stays-away");
            end(server);
        }
        server.restart();
        Await.until(
                "the lease of what stays away is over",
                LEASE_IS_OVER,
                () -> list("of-one-that-stays-away").contains("\"hosts\":[]"));
    }

    @AfterAll
    void endAll() {
        providers.values().forEach(NacosClient::close);
        consumers.values().forEach(NacosClient::close);
        server.close();
    }

    private void startClients(ClientVersion version) {
        NacosClient provider = NacosClient.start(version, server.address(), PATIENT);
        providers.put(version, provider);
        provider.register(GROUP, single(version), HOST);
        if (version.batches()) {
            provider.registerAll(GROUP, batch(version), List.of(HOST, OTHER));
        }
        NacosClient consumer = NacosClient.start(version, server.address(), PATIENT);
        consumers.put(version, consumer);
        consumer.subscribe(GROUP, single(version), "", single(version));
        consumer.awaitList(single(version), SOON, HOST.of(GROUP, single(version)));
        if (version.batches()) {
            consumer.subscribe(GROUP, batch(version), "", batch(version));
            consumer.awaitList(batch(version), SOON, HOST.of(GROUP, batch(version)), OTHER.of(GROUP, batch(version)));
        }
        if (version.fuzzyWatches()) {
            consumer.fuzzyWatch(group(version), "*", group(version));
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void consumerSeesNoEmptyList(ClientVersion version) {
        assertThat(consumer(version).lists(single(version))).isNotEmpty().doesNotContain(List.of());
        assertThat(consumer(version).lists(batch(version))).doesNotContain(List.of());
    }

    @ParameterizedTest
    @MethodSource("versions")
    void providerHasPublishedAgainBeforeTheLeaseIsOver(ClientVersion version) {
        assertThat(consumer(version).query(GROUP, single(version), ""))
                .containsExactly(HOST.of(GROUP, single(version)));
        if (version.batches()) {
            assertThat(consumer(version).query(GROUP, batch(version), ""))
                    .containsExactly(HOST.of(GROUP, batch(version)), OTHER.of(GROUP, batch(version)));
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void consumerHasSubscribedAgain(ClientVersion version) {
        String service = newcomer(version);
        NacosClient consumer = consumer(version);
        consumer.subscribe(GROUP, service, "", service);

        provider(version).register(GROUP, service, HOST);
        provider(version).register(GROUP, single(version), HOST.weighing(3));

        consumer.awaitList(service, SOON, HOST.of(GROUP, service));
        try {
            consumer.awaitList(single(version), SOON, HOST.weighing(3).of(GROUP, single(version)));
        } catch (AssertionError e) {
            // Tells a client that has not subscribed again from a push that the server owes.
            throw new AssertionError("the server's subscribers: " + subscribers(single(version)), e);
        }
    }

    @ParameterizedTest
    @MethodSource("fuzzyWatchingVersions")
    void consumerWatchesAgain(ClientVersion version) {

        provider(version).register(group(version), "later", HOST);

        consumer(version)
                .awaitEvent(group(version), SOON, List.of("ADD_SERVICE", "public@@" + group(version) + "@@later"));
    }

    private NacosClient provider(ClientVersion version) {
        return known(providers, version);
    }

    private NacosClient consumer(ClientVersion version) {
        return known(consumers, version);
    }

    private static NacosClient known(Map<ClientVersion, NacosClient> clients, ClientVersion version) {
        NacosClient client = clients.get(version);
        if (client == null) {
            throw new IllegalArgumentException("version: " + version + " (expected: one of " + clients.keySet() + ")");
        }
        return client;
    }

    private static String single(ClientVersion version) {
        return "single-" + version;
    }

    private static String batch(ClientVersion version) {
        return "batch-" + version;
    }

    private static String newcomer(ClientVersion version) {
        return "newcomer-" + version;
    }

    private static String group(ClientVersion version) {
        return "fuzzy-" + version;
    }

    private String list(String service) {
        return server.http()
                .anonymous()
                .get("/v1/ns/instance/list?groupName=" + GROUP + "&serviceName=" + service)
                .body();
    }

    private JsonNode subscribers(String service) {
        return AdminApi.of(server).get("admin/ns/service/subscribers?groupName=" + GROUP + "&serviceName=" + service);
    }

    private void awaitOnDisk(String service) {
        Await.until("on disk: " + service, SOON, () -> SavedInstances.contain(server.dataDirectory(), service));
    }
}
