package io.registry.server.e2e.storage;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.PersistentWriter;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A server that is killed in the middle of writes has, when it is back, all that it had acknowledged.
 *
 * <p>{@code -Dtests.kill.minutes} sets the length of the long run.
 */
@Tag("storage")
class KilledServerIT {

    private static final int WRITERS = 6;

    @Test
    void noAcknowledgedWriteIsLost() {
        killAndCompare(round -> round < 1, 1);
    }

    @Test
    @Tag("long")
    void noAcknowledgedWriteIsLostInManyRounds() {
        killAndCompare(Soak.rounds(8, Soak.minutes("tests.kill.minutes", 0, 5)), 2);
    }

    private static void killAndCompare(IntPredicate goesOn, long seed) {
        Random random = new Random(seed);
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try (TestServer server = TestServer.fork()) {
            List<PersistentWriter> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                PersistentWriter writer = new PersistentWriter(i, seed);
                writer.prepare(server);
                writers.add(writer);
            }
            for (int round = 0; goesOn.test(round); round++) {
                AtomicInteger count = new AtomicInteger();
                CompletableFuture<?>[] writing = writers.stream()
                        .map(writer ->
                                CompletableFuture.runAsync(() -> writer.write(server, count, () -> false), threads))
                        .toArray(CompletableFuture<?>[]::new);
                int enough = random.nextInt(1_000);
                Await.until(enough + " writes of round " + round, Duration.ofSeconds(60), () -> count.get() >= enough);
                server.kill();
                CompletableFuture.allOf(writing).orTimeout(60, TimeUnit.SECONDS).join();
                server.restart();
                writers.forEach(writer -> writer.check(server));
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
