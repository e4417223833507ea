package io.registry.server.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.ClientStatus;
import io.registry.api.ConfigService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Config;
import io.registry.client.ConfigFactory;
import io.registry.client.RegistryClient;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The SDK's labels, and its configuration service under gray releases. */
@ExtendWith(SharedServer.class)
@Tag("configuration")
@Tag("node")
@SuppressWarnings("NullAway.Init")
class SdkGrayTest {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final Duration SOON = Duration.ofSeconds(30);

    private final String dataId = Unique.name("sdk-gray");

    @TempDir
    private Path cache;

    private TestServer server;

    @BeforeEach
    void publishThePlainText(TestServer shared) {
        server = shared;
        publish("plain");
    }

    @AfterEach
    void removeTheEntryWithItsRelease(TestServer shared) {
        server = shared;
        call("DELETE", "");
    }

    private void call(String method, String path, String... more) {
        Stream<String> entry = Stream.of("dataId", dataId, "groupName", GROUP);
        server.http()
                .exchange(
                        method,
                        "/v3/admin/cs/config" + path,
                        Stream.concat(entry, Stream.of(more)).toArray())
                .ok();
    }

    private void publish(String text) {
        call("POST", "", "content", text);
    }

    private void release(String text, String labels) {
        call("PUT", "/gray", "grayName", "trial", "content", text, "labels", labels);
    }

    private void stop() {
        call("DELETE", "/gray", "grayName", "trial");
    }

    private RegistryClient client(String address) {
        return RegistryClient.builder().serverAddr(address).cacheDirectory(cache);
    }

    private ConfigService on(String address, String track) {
        return client(address).label("track", track).buildConfig();
    }

    private Config read(ConfigService config) {
        return config.getConfig(dataId).orElseThrow();
    }

    private List<String> listen(ConfigService config) {
        List<String> heard = new CopyOnWriteArrayList<>();
        config.subscribe(dataId, now -> heard.add(now.map(Config::text).orElse("absent")));
        Await.until("the first text", SOON, () -> !heard.isEmpty());
        return heard;
    }

    private static void awaitAll(List<String> heard, String... texts) {
        Await.until("all of " + List.of(texts), SOON, () -> heard.size() >= texts.length);
        assertThat(heard).containsExactly(texts);
    }

    @Test
    void listenersHearOnlyTheChangesOfTheirOwnText() {
        try (ConfigService canary = on(server.address(), "canary");
                ConfigService stable = on(server.address(), "stable")) {
            List<String> inside = listen(canary);
            List<String> outside = listen(stable);

            release("one", "track=canary");
            awaitAll(inside, "plain", "one");
            release("one", "track=canary,stable");
            awaitAll(outside, "plain", "one");
            release("one", "track=canary");
            awaitAll(outside, "plain", "one", "plain");
            stop();
            awaitAll(inside, "plain", "one", "plain");

            release("two", "track=canary");
            awaitAll(inside, "plain", "one", "plain", "two");
            call("POST", "/gray/promote", "grayName", "trial");
            awaitAll(outside, "plain", "one", "plain", "two");
            assertThat(read(canary).text()).isEqualTo("two");
            publish("last");
            awaitAll(inside, "plain", "one", "plain", "two", "last");
        }
    }

    /** The client distrusts a new connection for some seconds, and would answer the first read with the text it had. */
    @Test
    void theEarlierTextIsBelievedOnANewConnection() {
        try (CutProxy network = CutProxy.to(server.port());
                ConfigService canary = on(network.address(), "canary")) {
            List<String> heard = listen(canary);
            for (Runnable end : List.<Runnable>of(() -> release("gray", "track=other"), this::stop)) {
                int before = heard.size();
                release("gray", "track=canary");
                Await.until("the gray text", SOON, () -> heard.size() > before);
                network.cut();
                Await.until("cut off", SOON, () -> canary.status().state() != ClientStatus.State.CONNECTED);
                end.run();
                network.restore();
                Await.until("back", SOON, () -> canary.status().state() == ClientStatus.State.CONNECTED);

                assertThat(read(canary).text()).isEqualTo("plain");
                Await.until("the plain text", SOON, () -> heard.size() > before + 1);
            }
            awaitAll(heard, "plain", "gray", "plain", "gray", "plain");
        }
    }

    @Test
    @Tag("slow")
    void aStopIsBelievedRightAfterAChangeOfMember() {
        try (TestCluster cluster = TestCluster.start(3);
                ConfigService canary = on(cluster.addresses(), "canary")) {
            server = cluster.node(1);
            publish("plain");
            Await.until(
                    "all members know gray releases",
                    SOON,
                    () -> server.http()
                                    .put(
                                            "/v3/admin/cs/config/gray",
                                            "dataId",
                                            dataId,
                                            "groupName",
                                            GROUP,
                                            "grayName",
                                            "trial",
                                            "content",
                                            "gray",
                                            "labels",
                                            "track=canary")
                                    .statusCode()
                            == 200);
            Await.until(
                    "the gray text",
                    SOON,
                    () -> canary.getConfig(dataId)
                            .filter(now -> now.text().equals("gray"))
                            .isPresent());
            List<String> heard = listen(canary);
            TestServer first = memberOf(canary, cluster);

            first.stop();
            Await.until(
                    "moved",
                    SOON,
                    () -> canary.status().healthy() && !canary.status().server().endsWith(first.address()));
            server = memberOf(canary, cluster);
            stop();

            assertThat(read(canary).text()).isEqualTo("plain");
            awaitAll(heard, "gray", "plain");
        }
    }

    private static TestServer memberOf(ConfigService config, TestCluster cluster) {
        return cluster.nodes().stream()
                .filter(node -> config.status().server().endsWith(node.address()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aGrayTextOnDiskStaysWithItsLabelsUntilTheReleaseEnds() {
        release("gray", "track=canary");
        try (CutProxy network = CutProxy.to(server.port())) {
            try (ConfigService canary = on(network.address(), "canary")) {
                canary.markGood(read(canary));
                assertThat(canary.getLastGood(dataId, GROUP)).isPresent();
            }
            network.cut();
            stop();

            try (ConfigService canary = on(network.address(), "canary");
                    ConfigService other = client(network.address()).buildConfig()) {
                assertThat(read(canary).text()).isEqualTo("gray");
                assertThatThrownBy(() -> read(other)).hasMessageContaining("no disk copy");
                assertThatThrownBy(() -> other.getLastGood(dataId, GROUP)).hasMessageContaining("marked as good");

                network.restore();
                Await.until("back", SOON, () -> canary.status().state() == ClientStatus.State.CONNECTED);
                assertThat(read(canary).text()).isEqualTo("plain");
            }
        }
    }

    @Test
    void aClientInAReleaseWritesThePlainTextAndCannotReplaceItsOwn() {
        release("gray", "track=canary");
        try (ConfigService canary = on(server.address(), "canary");
                ConfigService stable = on(server.address(), "stable")) {
            Config gray = read(canary);
            Config plain = read(stable);

            assertThatThrownBy(() -> canary.replaceConfig(gray, "derived"))
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("reads a gray release");
            assertThat(stable.replaceConfig(plain, "second")).isTrue();
            assertThat(stable.replaceConfig(plain, "late")).isFalse();
            canary.publishConfig(dataId, GROUP, "third", "text");

            assertThat(read(canary)).isEqualTo(gray);
            assertThat(read(stable).text()).isEqualTo("third");
        }
    }

    @Test
    void theServerKeepsAsManyLabelsAsTheClientTakes() {
        String longest = "z".repeat(128);
        RegistryClient full = client(server.address()).zone("east").label(longest, longest);
        IntStream.range(0, 25).forEach(number -> full.label("label" + number, "on"));
        assertThatThrownBy(() -> full.label("more", "on")).hasMessageContaining("at most 27 labels");
        release("gray", "label0=on&&zone=east&&" + longest + "=" + longest);

        try (ConfigService config = full.buildConfig()) {
            assertThat(read(config).text()).isEqualTo("gray");
        }
    }

    @Test
    void thePropertiesOfNacosSetLabels() {
        release("gray", "team=shop&&nacos.config.gray.label=blue");
        Properties properties = new Properties();
        properties.setProperty("serverAddr", server.address());
        properties.setProperty("registry.cache-directory", cache.toString());
        properties.setProperty("nacos.app.conn.labels", "team=shop");
        properties.setProperty("nacos.config.gray.label", "blue");

        try (ConfigService config = ConfigFactory.createConfigService(properties)) {
            assertThat(read(config).text()).isEqualTo("gray");
        }
    }
}
