package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.compat.driver.Host;
import io.registry.server.console.Chromium;
import io.registry.server.console.Tab;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A host with 300 services is drained in the console while real clients subscribe to all of them. Prints how long each one took. */
@Tag("routing")
@Tag("long")
class DrainIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String GROUP = "shop";
    private static final String NPM = "npm 2.6.3";

    private static final Host DRAINED = Host.of("127.0.0.7", 8080);
    private static final Host OTHER = Host.of("127.0.0.8", 8080);
    private static final List<String> ALL =
            IntStream.range(100, 400).mapToObj(i -> "s" + i).toList();
    private static final List<String> ONLY_THERE = ALL.subList(0, 3);
    private static final List<String> REDUNDANT = ALL.subList(3, ALL.size());

    private final Map<String, NacosClient> consumers = new LinkedHashMap<>();

    @Test
    void allSubscribersLoseTheHostAndGetItBack() throws IOException, InterruptedException {
        try (Chromium chromium = Chromium.launch();
                TestServer server = TestServer.start();
                Tab tab = chromium.open(server, "en", "address");
                NacosClient provider = NacosClient.start(ClientVersion.V2_5, server.address());
                NacosClient guarded =
                        NacosClient.start(ClientVersion.V2_5, server.address(), "namingPushEmptyProtection=true")) {
            ONLY_THERE.forEach(service -> provider.register(GROUP, service, DRAINED));
            REDUNDANT.forEach(service -> provider.registerAll(GROUP, service, List.of(DRAINED, OTHER)));
            for (ClientVersion version : List.of(ClientVersion.V1_4, ClientVersion.V2_5, ClientVersion.V3_1)) {
                consumers.put(version.artifactVersion(), NacosClient.start(version, server.address()));
            }
            consumers.put(NPM, NacosClient.startNode("2.6.3", server.address()));
            consumers.values().forEach(client -> ALL.forEach(service -> client.subscribe(GROUP, service, "", service)));
            awaitAll("subscription", System.currentTimeMillis(), true);

            guarded.subscribe(GROUP, "s100", "", "emptied");
            guarded.subscribe(GROUP, "s399", "", "last");
            guarded.awaitList("emptied", SOON, DRAINED.of(GROUP, "s100"));

            JsonNode preview = call(server, "GET", "/preview?ip=127.0.0.7");
            assertThat(preview.get("services").asInt()).isEqualTo(ALL.size());
            assertThat(preview.get("emptied").findValuesAsString("serviceName")).isEqualTo(ONLY_THERE);

            tab.go("address?ip=127.0.0.7").click("Drain").sees("Services: 300");
            assertThat(tab.page().locator("dialog li a").allInnerTexts()).isEqualTo(ONLY_THERE);
            long start = System.currentTimeMillis();
            tab.confirm();
            awaitAll("drain", start, false);
            assertThat(ALL.stream()
                            .filter(service ->
                                    provider.query(GROUP, service, "").isEmpty()))
                    .isEqualTo(ONLY_THERE);

            // This client ignores an empty list. It caches a subscription without clusters under DEFAULT.
            assertThat(Objects.requireNonNull(consumers.get(NPM)).queryAndFollow(GROUP, "s100", "DEFAULT"))
                    .containsExactly(DRAINED.of(GROUP, "s100"));
            guarded.awaitList("last", SOON, OTHER.of(GROUP, "s399"));
            assertThat(guarded.queryAndFollow(GROUP, "s100", "")).containsExactly(DRAINED.of(GROUP, "s100"));

            // Only now, so that a slow machine cannot miss the drain.
            JsonNode expiring = call(server, "PUT", "?ip=127.0.0.7&expiresAfterSeconds=2");
            awaitAll("expiry", expiring.get("expiresAtMillis").asLong(), true);
        } finally {
            consumers.values().forEach(NacosClient::close);
        }
    }

    private void awaitAll(String step, long sinceMillis, boolean listed) {
        Map<String, List<String>> pending = new LinkedHashMap<>();
        Map<String, Long> millis = new TreeMap<>();
        try {
            Await.until("all listeners see the " + step, SOON, () -> {
                consumers.forEach((name, client) -> {
                    List<String> services = pending.computeIfAbsent(
                            name, key -> new ArrayList<>(!listed && name.equals(NPM) ? REDUNDANT : ALL));
                    services.removeIf(service -> sees(client, service, listed));
                    if (services.isEmpty()) {
                        millis.putIfAbsent(name, System.currentTimeMillis() - sinceMillis);
                    }
                });
                return millis.size() == consumers.size();
            });
        } finally {
            System.out.println("ms after the " + step + ": " + millis + ", pending: " + pending);
        }
    }

    private static boolean sees(NacosClient client, String service, boolean listed) {
        List<List<Host>> lists = client.lists(service);
        List<Host> expected = new ArrayList<>();
        if (listed) {
            expected.add(DRAINED.of(GROUP, service));
        }
        if (!ONLY_THERE.contains(service)) {
            expected.add(OTHER.of(GROUP, service));
        }
        return !lists.isEmpty() && lists.get(lists.size() - 1).equals(expected);
    }

    private JsonNode call(TestServer server, String method, String query) {
        return server.http()
                .timeout(SOON)
                .exchange(method, "/v3/admin/ns/drain" + query)
                .data();
    }
}
