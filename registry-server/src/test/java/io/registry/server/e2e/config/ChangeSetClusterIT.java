package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.http.RecordJson;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Change sets on three members. */
@Tag("configuration")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangeSetClusterIT {

    private static final String ENTRY = "/v3/admin/cs/config";
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Duration PACE = Duration.ofMillis(50);
    private static final int WIDTH = 20;

    private final TestCluster cluster = TestCluster.fork(3);

    @AfterAll
    void stop() {
        cluster.close();
    }

    /** Each set gives all entries one text, so a list with two MD5s shows half of one. */
    @Test
    void noMemberShowsHalfASetWhileWritersCompeteAndTheLeaderDies() {
        change(cluster.node(0).http(), "whole", WIDTH, "", "first").ok();
        AtomicInteger tried = new AtomicInteger();
        AtomicInteger made = new AtomicInteger();
        try (Load writers = new Load()) {
            for (TestServer node : cluster.nodes()) {
                Http http = node.http();
                writers.repeat(() -> {
                    try {
                        for (String md5 : md5s(http)) {
                            var answer = change(http, "whole", WIDTH, md5, "text " + tried.incrementAndGet());
                            made.addAndGet(answer.statusCode() == 200 ? 1 : 0);
                        }
                    } catch (UncheckedIOException e) {
                        // This member is the one that is down.
                    }
                });
            }
            writers.await("sets are made", made, 20);
            TestServer leader = cluster.leader();
            leader.kill();
            writers.await("sets are made without the leader", made, 20);
            leader.restart();
            writers.await("sets are made after its return", made, 20);
        }
        Await.until(
                "all agree",
                SOON,
                () -> cluster.nodes().stream()
                        .flatMap(node -> md5s(node.http()).stream())
                        .toList()
                        .equals(Collections.nCopies(
                                3, md5s(cluster.node(0).http()).get(0))));
    }

    /** Returns the one MD5 that a member lists, or none while it cannot tell. */
    private static List<String> md5s(Http http) {
        Http.Response list = http.get(ENTRY + "/list", "namespaceId", "whole");
        List<String> md5s = list.statusCode() == 200 ? list.json().findValuesAsString("md5") : List.of();
        if (md5s.isEmpty()) {
            return md5s;
        }
        assertThat(md5s).hasSize(WIDTH).containsOnly(md5s.get(0));
        return md5s.subList(0, 1);
    }

    @Test
    void aSetAtItsLimitFailsNoCallOfANeighbour() {
        int bytes = ChangeSet.BYTES_MAX / ChangeSet.ENTRIES_MAX;
        List<ConfigClient> clients =
                cluster.nodes().stream().map(node -> ConfigClient.on(node, "N")).toList();
        AtomicInteger rounds = new AtomicInteger();
        try (Load neighbours = new Load()) {
            for (int i = 0; i < clients.size(); i++) {
                ConfigClient client = clients.get(i);
                Http http = cluster.node(i).http();
                String name = "n" + i;
                neighbours.repeat(() -> {
                    String text = "round " + rounds.incrementAndGet();
                    assertThat(client.publish(name, text).resultCode()).isEqualTo(200);
                    assertThat(client.query(name).text("content")).isEqualTo(text);
                    http.form("content", text.repeat(3_000))
                            .post(ENTRY, "groupName", "N", "dataId", name + ".long")
                            .ok();
                    http.post("/v1/ns/instance", "serviceName", name, "ip", "127.0.9.1", "port", 80)
                            .ok();
                });
            }
            neighbours.await("the neighbours are warm", rounds, 15);
            String md5 = "";
            for (TestServer node : cluster.nodes()) {
                String text = node.address().repeat(bytes).substring(0, bytes);
                neighbours.longestNanos.set(0);
                long begun = System.nanoTime();

                var answer = change(node.http(), "full", ChangeSet.ENTRIES_MAX, md5, text);

                long millis = (System.nanoTime() - begun) / 1_000_000;
                assertThat(answer.data().findValuesAsString("action"))
                        .hasSize(ChangeSet.ENTRIES_MAX)
                        .containsOnly(md5.isEmpty() ? "created" : "updated");
                md5 = ConfigOperator.md5(text);
                neighbours.await("the neighbours go on", rounds, 9);
                System.out.printf(
                        "figure: a full set: %d ms; longest round of four calls of a neighbour: %d ms%n",
                        millis, neighbours.longestNanos.get() / 1_000_000);
            }
        } finally {
            clients.forEach(ConfigClient::close);
        }
    }

    private static Http.Response change(Http http, String namespace, int count, String md5, String text) {
        var entries = IntStream.range(0, count)
                .mapToObj(i -> Map.of("groupName", "G", "dataId", "e" + i, "expectedMd5", md5, "content", text))
                .toList();
        return http.json(RecordJson.MAPPER.writeValueAsString(Map.of("entries", entries)))
                .post(ENTRY + "/changes", "namespaceId", namespace);
    }

    /** Threads that each repeat a step, until it fails or they are closed. Closing throws the failure. */
    private static final class Load implements AutoCloseable {
        final AtomicLong longestNanos = new AtomicLong();
        private final AtomicBoolean closed = new AtomicBoolean();
        private final List<CompletableFuture<?>> threads = new ArrayList<>();

        void repeat(Runnable step) {
            Executor own = task -> new Thread(task).start();
            threads.add(CompletableFuture.runAsync(
                    () -> {
                        while (!closed.get()) {
                            long begun = System.nanoTime();
                            step.run();
                            longestNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
                            LockSupport.parkNanos(PACE.toNanos());
                        }
                    },
                    own));
        }

        void await(String what, AtomicInteger count, int more) {
            int goal = count.get() + more;
            Await.until(
                    what, SOON, () -> count.get() >= goal || threads.stream().anyMatch(CompletableFuture::isDone));
        }

        @Override
        public void close() {
            closed.set(true);
            threads.forEach(CompletableFuture::join);
        }
    }
}
