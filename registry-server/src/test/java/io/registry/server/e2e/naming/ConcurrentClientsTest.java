package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.testing.Soak;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Many clients at once, each acting at random. At the end every subscriber's last list equals what a query answers and
 * what the clients know to be true; on the way every client saw its own writes and no push went back in time.
 *
 * <p>What each client does follows from the seed; how they meet does not. {@code -Dtests.test.seed=N} runs that
 * seed alone.
 */
@Tag("protocols")
@Tag("slow")
class ConcurrentClientsTest {

    private static final int GRPC_CLIENTS = 6;
    private static final int HTTP_CLIENTS = 3;
    private static final List<String> CLUSTERS = List.of("", "c1", "c2", "c1,c2");
    private static final Duration SETTLED = Duration.ofSeconds(20);
    private static final Duration QUIET = Duration.ofMillis(500);

    private static TestServer server = TestServer.elsewhere(0);

    @BeforeAll
    static void start() {
        // Cut connections can start mass-loss protection. Its default of a minute would outlast the instances of the
        // HTTP clients, which send no heartbeats while the lists settle.
        server = TestServer.start("--registry.loss-guard.hold=3s");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    static LongStream seeds() {
        Long only = Long.getLong("tests.test.seed");
        return only != null ? LongStream.of(only) : LongStream.rangeClosed(1, 10);
    }

    static LongStream manySeeds() {
        return LongStream.range(1_000, 1_000L + Soak.count("tests.test.seeds", 20, 100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void subscribersConverge(long seed) throws Exception {
        run(seed, 50);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("manySeeds")
    void subscribersConvergeInLongRuns(long seed) throws Exception {
        run(seed, 300);
    }

    private static void run(long seed, int steps) throws Exception {
        List<String> services = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            services.add(Unique.name("run" + seed));
        }
        List<GrpcActor> subscribers = new ArrayList<>();
        List<Actor> actors = new ArrayList<>();
        for (int i = 0; i < GRPC_CLIENTS; i++) {
            GrpcActor actor = new GrpcActor(server.port(), i, services, seed * 100 + i);
            subscribers.add(actor);
            actors.add(actor);
        }
        for (int i = 0; i < HTTP_CLIENTS; i++) {
            actors.add(new HttpActor(server.http(), i, services, seed * 100 + 50 + i));
        }
        try {
            actAll(actors, steps);
            allTrue(services, actors, subscribers);
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + " (-Dtests.test.seed=" + seed + "): " + e.getMessage(), e);
        } finally {
            actors.forEach(Actor::close);
        }
    }

    private static void actAll(List<Actor> actors, int steps) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(actors.size());
        try {
            List<Future<?>> done = new ArrayList<>();
            for (Actor actor : actors) {
                done.add(threads.submit(() -> {
                    for (int i = 0; i < steps; i++) {
                        actor.act();
                    }
                }));
            }
            for (Future<?> future : done) {
                future.get();
            }
        } catch (ExecutionException e) {
            throw new AssertionError(String.valueOf(e.getCause()), e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static void allTrue(List<String> services, List<Actor> actors, List<GrpcActor> subscribers) {
        try (NamingClient observer = NamingClient.on(server.port())) {
            for (String service : services) {
                for (String clusters : CLUSTERS) {
                    List<String> truth = truth(actors, service, clusters);
                    // The end of a cut connection is noticed, not announced.
                    Await.until(
                            "query of " + service + " [" + clusters + "] is " + truth + "; "
                                    + observer.query(service, clusters, false),
                            SETTLED,
                            () -> Host.seen(observer.query(service, clusters, false)
                                            .hosts())
                                    .equals(truth));
                }
            }
        }
        for (GrpcActor subscriber : subscribers) {
            Await.until(
                    "each last push is true: " + wrong(subscriber, actors),
                    SETTLED,
                    () -> wrong(subscriber, actors).isEmpty());
        }
        LockSupport.parkNanos(QUIET.toNanos());
        for (GrpcActor subscriber : subscribers) {
            assertThat(wrong(subscriber, actors)).as("after the last push").isEmpty();
            subscriber.pushedInOrder();
        }
    }

    /** Returns the subscriptions of a client whose last list is wrong. */
    private static List<String> wrong(GrpcActor subscriber, List<Actor> actors) {
        List<String> wrong = new ArrayList<>();
        for (Map.Entry<GrpcActor.Variant, Message> entry : subscriber.last().entrySet()) {
            List<String> truth =
                    truth(actors, entry.getKey().service(), entry.getKey().clusters());
            if (!Host.seen(entry.getValue().hosts()).equals(truth)) {
                wrong.add(subscriber + " of " + entry.getKey() + " expects " + truth + " and was told "
                        + entry.getValue());
            }
        }
        return wrong;
    }

    private static List<String> truth(List<Actor> actors, String service, String clusters) {
        List<Host> all = new ArrayList<>();
        actors.forEach(actor -> all.addAll(actor.published(service)));
        return Host.seen(all, clusters);
    }
}
