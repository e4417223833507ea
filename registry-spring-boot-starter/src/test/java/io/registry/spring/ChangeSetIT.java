package io.registry.spring;

import static io.registry.spring.Applications.await;
import static io.registry.spring.SharedRegistry.SERVER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.ConfigService;
import io.registry.spring.internal.config.ImportStatus;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.http.MediaType;
import org.springframework.util.DigestUtils;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.json.JsonMapper;

/** An application takes all entries of a change set in one refresh, or none of them. */
@Tag("spring")
class ChangeSetIT extends WithImports {

    private static final String A = "a.properties";
    private static final String B = "b.properties";
    private static final String IMPORTS = "registry:" + A + ",registry:" + B;
    private static final String FLAGS = "shop.limit=7\nsize=7\n";

    private final RestClient http = RestClient.create();
    private final Map<String, String> md5s = new HashMap<>();
    private String server = SERVER.serverAddr();

    /** Changes both entries as one. An empty text deletes its entry. */
    private void commit(String textOfA, String textOfB) {
        Map<String, String> texts = Map.of(A, textOfA, B, textOfB);
        List<Map<String, Object>> entries = new ArrayList<>();
        texts.forEach((dataId, text) -> {
            Map<String, Object> entry = new HashMap<>(Map.of(
                    "groupName", "DEFAULT_GROUP", "dataId", dataId, "expectedMd5", md5s.getOrDefault(dataId, "")));
            entry.putAll(text.isEmpty() ? Map.of("delete", true) : Map.of("content", text));
            entries.add(entry);
        });
        await("committed", () -> {
            try {
                http.post()
                        .uri("http://" + server + "/nacos/v3/admin/cs/config/changes?namespaceId=" + namespace)
                        .contentType(MediaType.APPLICATION_JSON)
                        .body(JsonMapper.shared().writeValueAsString(Map.of("entries", entries)))
                        .retrieve()
                        .toBodilessEntity();
                return true;
            } catch (HttpClientErrorException.Conflict e) {
                // An earlier attempt, whose answer was lost, has made the change.
                return true;
            } catch (HttpClientErrorException e) {
                throw e;
            } catch (RestClientException e) {
                return false;
            }
        });
        texts.forEach((dataId, text) ->
                md5s.put(dataId, text.isEmpty() ? "" : DigestUtils.md5DigestAsHex(text.getBytes(UTF_8))));
    }

    private void awaitListeners(String ofA, String ofB) {
        Map.of(A, ofA, B, ofB)
                .forEach((dataId, json) -> await(
                        dataId + " has " + json,
                        () -> String.valueOf(http.get()
                                        .uri("http://" + server
                                                + "/nacos/v3/admin/cs/config/listeners?states=true&dataId=" + dataId
                                                + "&groupName=DEFAULT_GROUP&namespaceId=" + namespace)
                                        .retrieve()
                                        .body(String.class))
                                .contains(json)));
    }

    private static List<Set<String>> changes(App app) {
        return app.context().getBean(Application.class).changes;
    }

    @Test
    void aSetIsRejectedForEachEntryUntilItIsUndoneOrMended() {
        String applied = "\"state\":\"applied\"";
        commit("shop.limit=1", "size=1");
        App app = start(IMPORTS);
        awaitListeners(applied, applied);

        commit("shop.limit=many", "size=2");
        awaitListeners("property=shop.limit", "property=shop.limit");
        commit("shop.limit=1", "size=1");
        awaitListeners(applied, applied);

        commit("shop.limit=\\u12", "size=3");
        awaitListeners("\"reason\":\"malformed", "malformed entry=DEFAULT_GROUP/" + A);
        commit("shop.limit=\\u12", "size=4");
        commit("", "size=5");
        awaitListeners("\"reason\":\"deleted\"", "deleted entry=DEFAULT_GROUP/" + A);
        assertThat(changes(app)).isEmpty();
        assertThat(List.of(app.shop().limit, app.size())).containsExactly(1, 1);

        commit("shop.limit=5", "size=5");
        awaitListeners(applied, applied);
        assertThat(changes(app)).containsExactly(Set.of("shop.limit", "size"));
        assertThat(app.heldBack()).isEqualTo("nothing");
    }

    @ConfigurationProperties("price")
    record Price(int round, int twice) {}

    @ConfigurationProperties("stock")
    record Stock(int round, List<Integer> copies) {}

    @EnableConfigurationProperties({Price.class, Stock.class})
    record Till(Live<Price> price, Live<Stock> stock) {

        /** Returns the round of the last read. The handles change together, so no read is older than the one before. */
        int read() {
            Price first = price.get();
            Stock second = stock.get();
            Price third = price.get();
            assertThat(first.twice).isEqualTo(2 * first.round);
            assertThat(second.copies).containsExactly(second.round, second.round);
            assertThat(second.round).isBetween(first.round, third.round);
            return third.round;
        }
    }

    private void commitRound(int round, Object ofStock) {
        commit(
                "price.round=%s\nprice.twice=%s".formatted(round, 2 * round),
                "stock.round=%s\nstock.copies=%s,%s".formatted(round, round, ofStock));
    }

    private static ExecutorService virtualThreadsIfAny() throws ReflectiveOperationException {
        return Runtime.version().feature() < 21
                ? Executors.newCachedThreadPool()
                : (ExecutorService) Executors.class
                        .getMethod("newVirtualThreadPerTaskExecutor")
                        .invoke(null);
    }

    @Test
    void twoRecordsChangeTogetherUnderTrafficAndABadValueChangesNeitherEvenAfterARestart() throws Exception {
        String sources = "spring.main.sources=" + Till.class.getName();
        commitRound(0, 0);
        App app = start(IMPORTS, sources);
        Till till = app.context().getBean(Till.class);
        AtomicBoolean ended = new AtomicBoolean();
        ExecutorService threads = virtualThreadsIfAny();
        List<Future<Integer>> callers = Stream.generate(() -> threads.submit(() -> {
                    while (!ended.get()) {
                        assertThat(till.read()).isLessThanOrEqualTo(100);
                        LockSupport.parkNanos(100_000);
                    }
                    return till.read();
                }))
                .limit(4)
                .toList();
        try {
            for (int round = 1; round <= 100; round++) {
                int awaited = round;
                commitRound(round, round);
                await("round " + round, () -> till.read() == awaited);
            }
            awaitListeners("\"state\":\"applied\"", "\"state\":\"applied\"");
            commitRound(101, "1O1");
            awaitListeners("property=stock.copies", "property=stock.copies");
        } finally {
            ended.set(true);
            threads.shutdown();
        }
        for (Future<Integer> caller : callers) {
            assertThat(caller.get()).isEqualTo(100);
        }

        app.context().close();
        assertThat(startInOutage(IMPORTS, sources).context().getBean(Till.class).read())
                .isEqualTo(100);
    }

    @Test
    void anUndoingIsOneRefreshAlsoIfItBringsBackAnEntry() {
        commit("spring.config.import=registry:" + B + "\na=1", FLAGS + "b=1");
        App app = start("registry:" + A);
        commit(FLAGS + "a=2", "");
        app.awaitValue("a", "2");

        String history = "http://" + server + "/nacos/v3/admin/cs/history/";
        String versions = http.get()
                .uri(history + "list?groupName=DEFAULT_GROUP&dataId=" + A + "&namespaceId=" + namespace)
                .retrieve()
                .body(String.class);
        String id = JsonMapper.shared()
                .readTree(versions)
                .at("/data/pageItems/0/changeSetId")
                .asString();
        http.post()
                .uri(history + "undo?id=" + id + "&namespaceId=" + namespace)
                .retrieve()
                .toBodilessEntity();

        awaitListeners("\"state\":\"applied\"", "\"state\":\"applied\"");
        await("refreshed", () -> changes(app).size() == 2);
        assertThat(List.of(app.get("a"), app.get("b"), app.get("size"))).containsExactly("1", "1", "7");
        assertThat(changes(app)).containsOnly(Set.of("a", "b"));
    }

    @Test
    void aSetMayDeleteAnEntryTogetherWithItsImport() {
        commit("spring.config.import=registry:" + B, FLAGS);
        App app = start("registry:" + A);

        commit(FLAGS + "moved=true", "");

        app.awaitValue("moved", "true");
        assertThat(List.of(app.shop().limit, app.size())).containsExactly(7, 7);
    }

    @Test
    void aSetDuringTheStartIsNotSeenInPart() {
        commit(FLAGS, "round=0");
        List<String> beforeBeans = new ArrayList<>();
        ApplicationListener<ApplicationPreparedEvent> prepared = new ApplicationListener<>() {
            @Override
            public void onApplicationEvent(ApplicationPreparedEvent event) {
                beforeBeans.add(event.getApplicationContext().getEnvironment().getProperty("round", "unset"));
                commit(FLAGS + "round=2", "other=2");
            }
        };

        App app = start(
                application -> {
                    application.addInitializers(context -> commit("other=1", FLAGS + "round=1"));
                    application.addListeners(prepared);
                },
                IMPORTS);

        await("refreshed", () -> !changes(app).isEmpty());
        assertThat(beforeBeans).containsExactly("1");
        assertThat(changes(app)).containsExactly(Set.of("round", "other"));
    }

    private static String values(App app) {
        return app.get("a") + " " + app.get("b");
    }

    /** Returns the values of an application that has got the registry's states, and has taken none of them. */
    private static String heldBack(App app) {
        app.awaitHeldBack("rejected");
        assertThat(changes(app)).isEmpty();
        String values = values(app);
        app.context().close();
        return values;
    }

    /** Returns once the application follows its entries. */
    private App startInOutage(String imports, String... settings) {
        SERVER.cut();
        App app = start(imports, settings);
        AtomicBoolean follows = new AtomicBoolean();
        app.context().getBean(ImportStatus.class).watch(entries -> follows.set(!entries.isEmpty()));
        await("subscribed", follows::get);
        return app;
    }

    @ParameterizedTest
    @ValueSource(strings = {IMPORTS, "registry:" + B + ",registry:" + A})
    void aStartTakesNothingOfASetWithAMalformedContent(String imports) {
        commit("a=1", "b=1");
        stop(start(imports), A, "a=1");
        commit("a=\\u12", "b=2");

        assertThat(heldBack(start(imports))).isEqualTo("1 1");
        App app = startInOutage(imports);
        assertThat(values(app)).isEqualTo("1 1");

        SERVER.mend();
        app.awaitHeldBack("rejected");
        commit("a=3", "b=2");
        app.awaitValue("b", "2");
        await("one refresh", () -> changes(app).equals(List.of(Set.of("a", "b"))));
    }

    @Test
    void aStartInAnOutageTakesNothingOfARejectedSetThatDeletesAnEntry() {
        String imports = "registry:" + A + ",optional:registry:" + B;
        commit("a=1", "b=1");
        App app = start(imports);
        commit("a=2\nshop.limit=many", "");
        app.awaitHeldBack("rejected");
        stop(app, A, "a=1");

        App restarted = startInOutage(imports);
        assertThat(values(restarted)).isEqualTo("1 1");
        SERVER.mend();
        assertThat(heldBack(restarted)).isEqualTo("1 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "stock"})
    void anotherVersionOrApplicationLeavesNoPartOfASetInTheCopies(String other) {
        String name = "spring.application.name=";
        commit("a=1", "b=1");
        stop(start(IMPORTS, name + "orders"), A, "a=1");
        commit("a=2", "b=2");
        stop(start("registry:" + B, name + other), B, "b=2");

        App app = startInOutage(IMPORTS, name + "orders");
        assertThat(values(app)).isEqualTo("1 1");
        assertThat(start("registry:" + B, name + other).get("b")).isEqualTo("2");

        SERVER.mend();
        await("one refresh", () -> changes(app).equals(List.of(Set.of("a", "b"))));
    }

    @Test
    void twoProcessesOfAnApplicationLeaveOneState() {
        commit("a=1", "b=1");
        App one = start(IMPORTS);
        App two = start(IMPORTS, "registry.client.redo-interval=4s");
        commit("a=2", "b=2");
        List.of(one, two).forEach(app -> app.awaitValue("b", "2"));
        List.of(one, two).forEach(app -> stop(app, A, "a=2"));

        assertThat(values(startInOutage(IMPORTS))).isEqualTo("2 2");
    }

    @Test
    void aNewImportIsNotJoinedToCopiesThatAreOlder() {
        publish(A, "a=1");
        stop(start("registry:" + A), A, "a=1");
        publish(A, "a=\\u12");
        publish(B, "b=2");

        assertThatThrownBy(() -> start(IMPORTS))
                .hasMessageContainingAll(A, "has never run with [registry:DEFAULT_GROUP/" + B);
        assertThat(start("registry:" + A + ",optional:registry:none.yaml").get("a"))
                .isEqualTo("1");
    }

    @Test
    void aStartGoesBackToTheImportsOfItsCopies() {
        publish("old.properties", "c=old");
        publish("new.properties", "c=new");
        String imports = "registry:" + A + ",registry:" + B;
        commit("a=1", "b=1\nspring.config.import=registry:old.properties");
        stop(start(imports), A, "a=1");
        commit("a=\\u12", "b=2\nspring.config.import=registry:new.properties");

        App app = start(imports);

        assertThat(app.get("c")).isEqualTo("old");
        assertThat(heldBack(app)).isEqualTo("1 1");
    }

    /** Writes what version 2.0.0 has left: a latest and a good copy of each entry, and of the absent ones of the profile. */
    @Test
    void theCopiesOfSingleEntriesServeAnApplicationWithoutASnapshot() throws IOException {
        for (String copy : List.of("config a=2", "config b=2", "config-good a=1", "config-good b=1")) {
            String content = copy.substring(copy.indexOf(' ') + 1);
            String dataId = content.charAt(0) + ".properties";
            Path servers = Files.createDirectories(directory
                    .resolve("cache/" + namespace + "/" + copy.substring(0, copy.indexOf(' ')))
                    .resolve(URLEncoder.encode(SERVER.serverAddr(), UTF_8)));
            String group = namespace + "\nDEFAULT_GROUP\n";
            Files.createFile(servers.resolve(sha256(group + dataId.replace(".", "-default.")) + ".absent"));
            Files.writeString(
                    servers.resolve(sha256(group + dataId)),
                    String.join(
                            "\n",
                            dataId,
                            "DEFAULT_GROUP",
                            "text",
                            DigestUtils.md5DigestAsHex(content.getBytes(UTF_8)),
                            "1",
                            content));
        }

        assertThat(values(startInOutage(IMPORTS))).isEqualTo("1 1");
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    @Tag("long")
    void flagsThatMoveBetweenEntriesAreNeverMissingAlsoWhenTheLeaderDies() throws IOException {
        ScheduledExecutorService caller = new ScheduledThreadPoolExecutor(1);
        try (ThreeMembers cluster = new ThreeMembers()) {
            cluster.start(directory);
            String leader = cluster.leader();
            server = leader;
            move(0);
            // One application loses its member, and the others see an election.
            List<App> apps = new ArrayList<>();
            await("an application on the leader", () -> {
                apps.add(start(
                        IMPORTS,
                        "registry.client.server-addr=" + String.join(",", cluster.addresses()),
                        "registry.client.cache.directory=" + directory.resolve("cache" + apps.size())));
                return serverOf(apps.get(apps.size() - 1)).contains(leader.substring(0, leader.indexOf(':')));
            });
            Set<String> seen = ConcurrentHashMap.newKeySet();
            Runnable look =
                    () -> apps.forEach(app -> seen.add(app.get("size") + " " + app.shop().limit + " " + app.size()));
            var looking = caller.scheduleWithFixedDelay(look, 0, 200, TimeUnit.MICROSECONDS);

            for (int round = 1; round <= 100; round++) {
                move(round);
                if (round == 50) {
                    cluster.kill(leader);
                    server = cluster.addresses().get(0);
                }
                // Every fourth set is followed by the next at once.
                if (round % 4 != 1) {
                    String number = Integer.toString(round);
                    apps.forEach(app -> app.awaitValue("b", number));
                }
            }

            assertThat(looking.isDone()).as("a call has failed").isFalse();
            assertThat(seen).containsExactly("7 7 7");
            for (App app : apps) {
                assertThat(changes(app)).hasSizeGreaterThan(70).containsOnly(Set.of("a", "b"));
            }
        } finally {
            caller.shutdownNow();
        }
    }

    private void move(int round) {
        commit((round % 2 == 0 ? FLAGS : "") + "a=" + round, (round % 2 == 0 ? "" : FLAGS) + "b=" + round);
    }

    private static String serverOf(App app) {
        return app.context().getBean(ConfigService.class).status().server();
    }
}
