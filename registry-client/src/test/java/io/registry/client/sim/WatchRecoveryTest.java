package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.ServiceKey;
import io.registry.client.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Fuzzy watches across server restarts and inside listeners. */
class WatchRecoveryTest {

    private final SimFixture sim = new SimFixture();
    private final NamingService provider = sim.client(Transport.GRPC);
    private final NamingService consumer = sim.client(Transport.GRPC);
    private final List<String> events = new ArrayList<>();

    @Test
    void removalsAfterARestartWaitForTheEndOfTheProbation() {
        watchAndRestartWithoutProvider();

        sim.time.pass(5_000);
        assertThat(events).isEmpty();
        sim.client(Transport.GRPC).registerInstance("orders", "10.1.0.1", 80);
        sim.time.pass(5_000);

        assertThat(events).containsExactly("-stock");
    }

    @Test
    void aServerThatCrashesDuringItsProbationRemovesNothing() {
        watchAndRestartWithoutProvider();

        sim.time.pass(2_000);
        sim.crash();
        sim.time.pass(60_000);

        assertThat(events).isEmpty();
        assertThat(consumer.getAllInstances("orders")).hasSize(1);
    }

    @Test
    void aServerOnProbationMayRemoveWhatItHasListed() {
        watchAndRestartWithoutProvider();
        NamingService successor = sim.client(Transport.GRPC);
        successor.registerInstance("orders", "10.1.0.1", 80);
        sim.time.pass(500);

        successor.close();
        sim.time.pass(500);

        assertThat(events).containsExactly("-orders");
    }

    @Test
    void aListenerCanWaitForAWatch() {
        provider.registerInstance("orders", "10.1.0.1", 80);

        consumer.subscribe("orders", change -> {
            CompletableFuture<Set<ServiceKey>> matches = consumer.fuzzyWatch("*", event -> {});
            // Blocks the listener thread, as get() does in real time.
            sim.time.passUntil(matches::isDone, 10_000);
            matches.getNow(Set.of()).forEach(service -> events.add(service.name()));
        });
        sim.time.pass(20_000);

        assertThat(events).containsExactly("orders");
    }

    private void watchAndRestartWithoutProvider() {
        provider.registerInstance("orders", "10.1.0.1", 80);
        provider.registerInstance("stock", "10.1.0.1", 80);
        assertThat(consumer.getAllInstances("orders")).hasSize(1);
        var unused = consumer.fuzzyWatch(
                "*",
                event -> events.add(
                        (event.present() ? "+" : "-") + event.service().name()));
        sim.time.pass(20_000);
        assertThat(events).containsExactly("+orders", "+stock");
        events.clear();

        sim.crash();
        provider.close();
        sim.server.start();
        sim.await(() -> consumer.status().healthy());
    }
}
