package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.config.WriteChecks;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.testing.Soak;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three members under random kills and cuts, with 50 writes a second and a real listener on each. Half of the writes
 * create an entry; the others append their number to one of a few lists by compare-and-set.
 *
 * <p>{@code -Dtests.config.minutes} sets the length of the long run, and {@code -Dtests.config.seed} its seed.
 */
@Tag("faults")
@Tag("long")
class ConfigFaultIT {
    private static final Duration LENGTH = Soak.minutes("tests.config.minutes", 0, 2);

    private static final Duration SETTLED = Duration.ofSeconds(60);

    private static final Duration STALENESS_MAX = Duration.ofSeconds(5);
    private static final List<String> LISTS =
            IntStream.range(0, 10).mapToObj(i -> "list" + i).toList();

    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Integer> conflicts = ConcurrentHashMap.newKeySet();

    @Test
    void nothingAcknowledgedIsLostAndEveryListenerEndsWithTheNewest() {
        long seed = Soak.seed("tests.config.seed");
        System.out.println("tests.config.seed=" + seed);
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        try (TestCluster cluster = TestCluster.forkBreakable(3);
                DrivenProcess first = NacosClient.startConfig(
                        ClientVersion.V1_4, cluster.node(0).address());
                DrivenProcess second = NacosClient.startConfig(
                        ClientVersion.V2_5, cluster.node(1).address());
                DrivenProcess third = NacosClient.startConfig(
                        ClientVersion.V3_1, cluster.node(2).address())) {
            List<DrivenProcess> listeners = List.of(first, second, third);
            for (String list : LISTS) {
                Await.until(
                        "created",
                        SETTLED,
                        () -> second.call("publish", list, "G", "start").contains("true"));
                listeners.forEach(listener -> listener.call("listen", list, "G"));
            }
            var writing = writer.scheduleAtFixedRate(() -> write(cluster), 0, 20, TimeUnit.MILLISECONDS);
            Random random = new Random(seed);
            IntPredicate goesOn = Soak.rounds(6, LENGTH);
            for (int round = 0; goesOn.test(round); round++) {
                cluster.heal();
                awaitWrites(100);
                fault(cluster, random.nextInt(3), round % 3 == 0);
                awaitWrites(100 + random.nextInt(300));
            }
            // The last fault outlasts the writes, so that no later change makes up for a missed notification.
            writing.cancel(false);
            cluster.heal();
            Await.until(
                    "all writes have ended",
                    SETTLED,
                    () -> acknowledged.size() + conflicts.size() + unknown.get() == sent.get());
            System.out.printf(
                    "writes=%s acknowledged=%d conflicts=%d unknown=%s%n",
                    sent, acknowledged.size(), conflicts.size(), unknown);
            verify(cluster, listeners);
        } finally {
            writer.shutdownNow();
        }
    }

    @Test
    void aReturningMemberNeverReportsAnEntryAsMissingThatWasCreatedMeanwhile() {
        try (TestCluster cluster = TestCluster.forkBreakable(3)) {
            // Each in turn, so that one of them is the leader.
            for (int member = 0; member < 3; member++) {
                String path = "/v1/cs/configs?group=G&dataId=meanwhile" + member;
                Http away = http(cluster.node(member));
                Http other = http(cluster.node((member + 1) % 3));
                // A member writes configuration only after it has reached all others once.
                entries(cluster.node((member + 1) % 3));
                Await.until("missing", SETTLED, () -> away.get(path).statusCode() == 404);
                cluster.node(member).pause();
                Await.until(
                        "created",
                        SETTLED,
                        () -> post(other, path, "x", "").join().statusCode() == 200);
                long stale = System.nanoTime() + STALENESS_MAX.toNanos();
                Await.until("the member is stale", SETTLED, () -> System.nanoTime() - stale > 0);
                var waiting = away.start("GET", path);
                cluster.heal();

                assertThat(waiting.join().statusCode()).isNotEqualTo(404);
                Await.until("found", SETTLED, () -> {
                    int status = away.get(path).statusCode();
                    assertThat(status).isNotEqualTo(404);
                    return status == 200;
                });
            }
        }
    }

    private void awaitWrites(int more) {
        int wanted = sent.get() + more;
        Await.until("more writes", SETTLED, () -> sent.get() >= wanted);
    }

    private static void fault(TestCluster cluster, int member, boolean kill) {
        if (kill) {
            System.out.println("fault: kill " + member);
            cluster.node(member).kill();
        } else if (cluster.network().breaks()) {
            System.out.println("fault: cut " + member);
            cluster.cut(member);
        } else {
            System.out.println("fault: pause " + member);
            cluster.node(member).pause();
        }
    }

    private static String dataId(int write) {
        return write % 2 == 0 ? "entry" + write : LISTS.get(write / 2 % LISTS.size());
    }

    private void write(TestCluster cluster) {
        int write = sent.getAndIncrement();
        Http member = http(cluster.node(write % 3));
        String path = "/v1/cs/configs?group=G&dataId=" + dataId(write);
        var response = write % 2 == 0
                ? post(member, path, Integer.toString(write), "0")
                : member.start("GET", path)
                        .thenCompose(read -> post(
                                member,
                                path,
                                read.body() + "," + write,
                                read.headers().firstValue("Content-MD5").orElseThrow()));
        var unused = response.whenComplete((answer, failure) -> {
            if (failure == null && answer.statusCode() == 200) {
                acknowledged.add(write);
            } else if (failure == null && answer.body().contains(WriteChecks.CAS_FAILED)) {
                conflicts.add(write);
            } else {
                unknown.incrementAndGet();
            }
        });
    }

    private CompletableFuture<Response> post(Http member, String path, String text, String md5) {
        return member.header("casMd5", md5).form("content", text).start("POST", path);
    }

    private static Http http(TestServer member) {
        return member.http().anonymous().timeout(Duration.ofSeconds(15));
    }

    private record Stored(String text, String md5) {}

    private Map<String, Stored> entries(TestServer member) {
        // A write returns when its member has applied everything before it.
        Await.until(
                "caught up",
                SETTLED,
                () -> post(http(member), "/v1/cs/configs?group=barrier&dataId=a", "x", "")
                                .join()
                                .statusCode()
                        == 200);
        Map<String, Stored> entries = new HashMap<>();
        for (int page = 0; entries.size() == page * 500; page++) {
            String body = member.http()
                    .get("/v1/cs/configs?search=accurate&group=G&pageSize=500&pageNo=" + (page + 1))
                    .ok();
            JsonMapper.shared()
                    .readTree(body)
                    .path("pageItems")
                    .forEach(item -> entries.put(
                            item.path("dataId").asString(),
                            new Stored(
                                    item.path("content").asString(),
                                    item.path("md5").asString())));
        }
        return entries;
    }

    private void verify(TestCluster cluster, List<DrivenProcess> listeners) {
        Map<String, Stored> entries = entries(cluster.node(0));
        assertThat(List.of(entries(cluster.node(1)), entries(cluster.node(2)))).containsOnly(entries);
        List<Integer> applied = entries.values().stream()
                .flatMap(entry -> Stream.of(entry.text().split(",", -1)))
                .filter(word -> !word.equals("start"))
                .map(Integer::valueOf)
                .toList();
        assertThat(acknowledged).isNotEmpty();
        assertThat(applied).doesNotHaveDuplicates().containsAll(acknowledged).noneMatch(conflicts::contains);
        for (String list : LISTS) {
            String newest = Objects.requireNonNull(entries.get(list)).text();
            listeners.forEach(listener -> ConfigClientsIT.awaitLast(listener, list, newest));
        }
    }
}
