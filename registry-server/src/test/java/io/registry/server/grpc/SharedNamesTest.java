package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.CoreFixture;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.query.SharedNames;
import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedNamesTest {

    private record Question(int number) {}

    private final CoreFixture core = new GrpcFixture(GrpcConfig.Limits.DEFAULTS).core;
    private final SharedNames<Integer> names = new SharedNames<>(core.discovery, list -> 1 << 20);
    private final AtomicInteger encodings = new AtomicInteger();

    @Test
    void aListServesUntilAServiceComesOrItsMemoryIsNeeded() {
        assertThat(List.of(ask(0), ask(0))).containsExactly(1, 1);
        addService();
        assertThat(List.of(ask(0), ask(0))).containsExactly(2, 2);
        for (int other = 1; other <= 8; other++) {
            ask(other);
        }
        assertThat(ask(0)).isEqualTo(11);
    }

    @Test
    void aCrowdSharesOneEncodingWhileTheNamesChange() throws InterruptedException {
        CompletableFuture<Integer> slow = new CompletableFuture<>();
        Thread first = new Thread(() -> names.get(new Question(0), slow::join));
        List<Thread> crowd = Stream.generate(() -> new Thread(() -> names.get(new Question(0), () -> {
                    addService();
                    return encodings.incrementAndGet();
                })))
                .limit(20)
                .toList();
        first.start();
        awaitParked(first);
        addService();
        crowd.forEach(Thread::start);
        crowd.forEach(SharedNamesTest::awaitParked);

        slow.complete(0);
        for (Thread each : crowd) {
            each.join();
        }

        assertThat(encodings).hasValue(1);
    }

    private static void awaitParked(Thread thread) {
        Await.until("the caller waits", Duration.ofSeconds(20), () -> thread.getState() == Thread.State.WAITING);
    }

    private int ask(int number) {
        return names.get(new Question(number), encodings::incrementAndGet);
    }

    private void addService() {
        var put = new NamingCommand.PutService(
                CoreFixture.service("s" + core.discovery.keysRevision()), ServiceMetadata.plain(false));
        core.services.changed(core.store.apply(put).change());
    }
}
