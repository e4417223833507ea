package io.registry.server.e2e.cluster;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.PersistentWriter;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.testing.Soak;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Members of a cluster that are killed amid writes, one of them or all: what was acknowledged is on each of them after.
 *
 * <p>{@code -Dtests.kill.minutes} sets the length of the long run.
 */
@Tag("raft")
class KilledMembersIT {

    private static final int WRITERS = 6;
    private static final int NODES = 3;

    /** {@code PersistentFaultIT} also kills all members amid writes. */
    @Test
    @Tag("long")
    void noAcknowledgedWriteIsLost() {
        killAndCompare(round -> round < 1, 1);
    }

    @Test
    @Tag("long")
    void noAcknowledgedWriteIsLostInManyRounds() {
        killAndCompare(Soak.rounds(4, Soak.minutes("tests.kill.minutes", 0, 5)), 2);
    }

    private static void killAndCompare(IntPredicate goesOn, long seed) {
        Random random = new Random(seed);
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try (TestCluster cluster = TestCluster.fork(NODES)) {
            List<PersistentWriter> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                PersistentWriter writer = new PersistentWriter(i, seed);
                writer.prepare(cluster.node(i % NODES));
                writers.add(writer);
            }
            for (int round = 0; goesOn.test(round); round++) {
                // All of them every other round, else one, which leads in a third of the cases.
                List<TestServer> victims =
                        round % 2 == 0 ? cluster.nodes() : List.of(cluster.node(random.nextInt(NODES)));
                AtomicInteger count = new AtomicInteger();
                AtomicBoolean stop = new AtomicBoolean();
                List<CompletableFuture<Void>> writing = new ArrayList<>();
                for (int i = 0; i < WRITERS; i++) {
                    PersistentWriter writer = writers.get(i);
                    TestServer node = cluster.node(i % NODES);
                    writing.add(CompletableFuture.runAsync(() -> writer.write(node, count, stop::get), threads));
                }
                int enough = random.nextInt(600);
                Await.until(enough + " writes of round " + round, Duration.ofSeconds(60), () -> count.get() >= enough);
                victims.forEach(TestServer::kill);
                stop.set(true);
                CompletableFuture.allOf(writing.toArray(CompletableFuture<?>[]::new))
                        .orTimeout(60, TimeUnit.SECONDS)
                        .join();
                victims.forEach(TestServer::launch);
                victims.forEach(TestServer::awaitReady);
                for (TestServer node : cluster.nodes()) {
                    writers.forEach(writer -> compare(writer, node));
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** What a majority has acknowledged reaches a node that was not asked with the next word of the leader. */
    private static void compare(PersistentWriter writer, TestServer node) {
        String[] difference = {""};
        try {
            Await.until("as acknowledged", Duration.ofSeconds(20), () -> {
                difference[0] = writer.difference(node);
                return difference[0].isEmpty();
            });
        } catch (AssertionError e) {
            throw new AssertionError(difference[0] + "\n" + node.log(), e);
        }
    }
}
