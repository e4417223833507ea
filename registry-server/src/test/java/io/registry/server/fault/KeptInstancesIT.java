package io.registry.server.fault;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SavedInstances;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * With the default settings, a provider that loses its member has the time that {@code docs/guarantees.md} gives it. These
 * providers never return. Each time counts from before the fault, so a slow machine only lengthens it.
 */
@NullMarked
@Tag("restarts")
@Tag("long")
class KeptInstancesIT {

    private static final String IP = "127.0.9.1";
    private static final String ADDRESS = IP + ":80";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The lease counts from a member's last message, and a member counts as down after this long without one. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    @AutoClose
    private static final TestCluster CLUSTER = TestCluster.fork(3);

    private final String service = Unique.name("kept");

    @BeforeEach
    void startAllMembers() {
        CLUSTER.heal();
    }

    @Test
    void anInstanceOutlastsTheStopOfItsMember() {
        assertOutlasts(TestServer::stop, Duration.ofSeconds(30));
    }

    @Test
    void anInstanceOutlastsTheCrashOfItsMember() {
        assertOutlasts(TestServer::kill, Duration.ofSeconds(60).minus(SILENCE_MAX));
    }

    @Test
    void anInstanceOutlastsTheImmediateRestartOfItsMember() {
        assertOutlasts(
                member -> {
                    member.kill();
                    member.launch();
                },
                Duration.ofSeconds(30));
    }

    @Test
    void anInstanceOutlastsAnOutageOfAllMembers() {
        try (NamingClient provider = NamingClient.on(CLUSTER.node(0).port())) {
            ok("InstanceResponse", provider.register(service, IP, 80));
            Await.until(
                    "every member has saved it",
                    PATIENCE,
                    () -> CLUSTER.nodes().stream().allMatch(this::hasSaved));
            CLUSTER.nodes().forEach(TestServer::kill);
        }

        long since = System.nanoTime();
        CLUSTER.heal();

        try (NamingClient consumer = NamingClient.on(CLUSTER.node(1).port())) {
            assertThat(consumer.subscribe(service).addresses())
                    .as("the list after the outage")
                    .containsExactly(ADDRESS);
            assertLeavesAfter(Duration.ofSeconds(60), since, consumer);
        }
    }

    private void assertOutlasts(Consumer<TestServer> end, Duration time) {
        try (NamingClient provider = NamingClient.on(CLUSTER.node(0).port());
                NamingClient consumer = NamingClient.on(CLUSTER.node(1).port())) {
            ok("InstanceResponse", provider.register(service, IP, 80));
            consumer.subscribe(service);
            consumer.awaitNotify(service, ADDRESS);

            long since = System.nanoTime();
            end.accept(CLUSTER.node(0));

            assertLeavesAfter(time, since, consumer);
        }
    }

    private static void assertLeavesAfter(Duration time, long sinceNanos, NamingClient consumer) {
        Message empty = consumer.pushes()
                .poll(
                        PATIENCE,
                        push -> push.type().equals("NotifySubscriberRequest")
                                && push.hosts().isEmpty());
        if (empty == null) {
            throw new AssertionError("the instance is still listed after " + PATIENCE);
        }
        assertThat(Duration.ofNanos(empty.atNanos() - sinceNanos))
                .as("how long the subscriber kept the instance")
                .isGreaterThan(time);
    }

    private boolean hasSaved(TestServer member) {
        return SavedInstances.contain(member.dataDirectory(), service);
    }
}
