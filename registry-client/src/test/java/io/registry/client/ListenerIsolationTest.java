package io.registry.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.api.listen.FuzzyWatchEvent;
import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.listen.ServiceChange;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.ClientThreads;
import io.registry.client.stub.Await;
import io.registry.client.stub.StubServer;
import io.registry.proto.codec.Pushes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Application code that blocks, or whose executor is full, harms only itself. */
class ListenerIsolationTest extends WithStubServer {

    private static final ServiceKey SERVICE = new ServiceKey("public", "DEFAULT_GROUP", "s");
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private final CompletableFuture<String> blocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @BeforeEach
    void offerAService() {
        server.answer(request -> isFor(request, "SubscribeServiceRequest", "\"s\"")
                ? StubServer.subscribed(SERVICE, 100, Instance.of("10.0.0.1", 80))
                : null);
    }

    @AfterEach
    void release() {
        released.complete(true);
    }

    private void block() {
        blocked.complete(Thread.currentThread().getName());
        released.join();
    }

    @Test
    void aListenerThatBlocksInADirectExecutorDelaysNoCallAndNoOtherListener() {
        naming.subscribe("s", listener(Runnable::run, change -> block()));

        assertOthersAreServed();
    }

    @Test
    void anExecutorThatBlocksItsCallerDelaysNoCallAndNoOtherListener() {
        naming.subscribe("s", listener(task -> block(), change -> {}));

        assertOthersAreServed();
    }

    @Test
    void aWatcherThatBlocksInADirectExecutorDelaysNoCallAndNoListener() {
        watch(watcher(Runnable::run, event -> block()));
        appear("s");

        assertOthersAreServed();
    }

    @Test
    void aCallbackThatBlocksDelaysNoCallAndNoListener() {
        CompletableFuture<Boolean> attached = new CompletableFuture<>();
        server.answer(request -> {
            attached.join();
            return isFor(request, "SubscribeServiceRequest", "\"s\"")
                    ? StubServer.subscribed(SERVICE, 100, Instance.of("10.0.0.1", 80))
                    : null;
        });
        var earlier = naming.getAllInstancesAsync("s");
        var unused = naming.getAllInstancesAsync("s").whenComplete((list, failure) -> block());
        var later = naming.getAllInstancesAsync("s");
        attached.complete(true);

        assertThat(earlier).succeedsWithin(MAX_WAIT);
        assertThat(later).succeedsWithin(MAX_WAIT);
        assertOthersAreServed();
    }

    private void assertOthersAreServed() {
        assertThat(blocked).succeedsWithin(MAX_WAIT).asString().doesNotContain("loop");
        CompletableFuture<ServiceChange> heard = new CompletableFuture<>();
        naming.registerInstance("other", "10.0.0.2", 80);
        naming.subscribe("s", heard::complete);
        assertThat(heard).succeedsWithin(MAX_WAIT);
    }

    @Test
    void aWatcherWithASmallPoolReceivesEveryEventInOrderAndOneAtATime() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(4, 4, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(2));
        List<String> told = new CopyOnWriteArrayList<>();
        AtomicInteger running = new AtomicInteger();
        List<String> names = IntStream.range(0, 50).mapToObj(i -> "s" + i).toList();
        try {
            watch(watcher(pool, event -> {
                boolean alone = running.incrementAndGet() == 1;
                block();
                told.add(alone ? event.service().name() : "concurrent call");
                running.decrementAndGet();
            }));

            names.forEach(this::appear);
            Await.until(
                    "all are acknowledged",
                    () -> server.received("NamingFuzzyWatchChangeNotifyResponse")
                                    .size()
                            == names.size());
            release();

            Await.until("all are delivered", () -> told.size() == names.size());
            assertThat(told).isEqualTo(names);
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void theStatusNeedsNoAnswerFromTheEventLoop() {
        ClientThreads threads = new ClientThreads();
        try (NamingService own = new SimulatedServices(() -> threads).build(client(server.address()))) {
            own.registerInstance("s", "10.0.0.1", 80);
            threads.loop().execute(this::block);
            assertThat(blocked).succeedsWithin(MAX_WAIT);

            ClientStatus status = own.status();

            release();
            assertThat(status.registered()).isEqualTo(1);
            assertThat(status.healthy()).isTrue();
        }
    }

    private void watch(FuzzyWatcher watcher) {
        assertThat(naming.fuzzyWatch("*", watcher)).isNotDone();
        Await.until("watched", () -> !server.requests("NamingFuzzyWatchRequest").isEmpty());
    }

    private void appear(String service) {
        server.push(new Pushes("", "node", 1)
                .fuzzyWatchChange(service, "public@@DEFAULT_GROUP@@" + service, Pushes.ServiceChange.ADD_SERVICE));
    }

    private static ServiceListener listener(Executor executor, Consumer<ServiceChange> body) {
        return new ServiceListener() {
            @Override
            public void onChange(ServiceChange change) {
                body.accept(change);
            }

            @Override
            public Executor executor() {
                return executor;
            }
        };
    }

    private static FuzzyWatcher watcher(Executor executor, Consumer<FuzzyWatchEvent> body) {
        return new FuzzyWatcher() {
            @Override
            public void onEvent(FuzzyWatchEvent event) {
                body.accept(event);
            }

            @Override
            public Executor executor() {
                return executor;
            }
        };
    }
}
