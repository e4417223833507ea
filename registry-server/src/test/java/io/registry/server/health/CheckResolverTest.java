package io.registry.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class CheckResolverTest {

    private final Queue<Runnable> usual = new ArrayDeque<>();
    private final Queue<Runnable> slow = new ArrayDeque<>();
    private long nanos;
    private boolean zoneTimesOut = true;
    private final CheckResolver resolver = new CheckResolver(usual::add, slow::add, this::address, () -> nanos);

    private InetAddress address(String name) throws UnknownHostException {
        if (zoneTimesOut && name.endsWith(".slow")) {
            nanos += Duration.ofSeconds(5).toNanos();
            throw new UnknownHostException(name);
        }
        return InetAddress.getLoopbackAddress();
    }

    @Test
    void anIpAddressNeedsNoThread() {
        assertThat(resolver.resolve("127.0.0.9")).isCompleted();
        assertThat(resolver.resolve("[::1]")).isCompleted();
        assertThat(usual).isEmpty();
    }

    @Test
    void checksOfOneNameShareALookupWhileItRuns() {
        CompletionStage<InetAddress> first = resolver.resolve("db.test");
        CompletionStage<InetAddress> second = resolver.resolve("db.test");
        assertThat(usual).hasSize(1);

        usual.remove().run();

        assertThat(first).isCompletedWithValue(InetAddress.getLoopbackAddress());
        assertThat(second).isCompletedWithValue(InetAddress.getLoopbackAddress());
        assertThat(resolver.resolve("db.test"))
                .as("the address may have changed")
                .isNotDone();
    }

    @Test
    void aSlowNameStaysOutOfTheWayOfOthersUntilItIsFastAgain() {
        CompletionStage<InetAddress> failed = resolver.resolve("db.slow");
        usual.remove().run();
        assertThat(failed).isCompletedExceptionally();
        assertThat(resolver.slowLookups()).isEqualTo(1);

        CompletionStage<InetAddress> waiting = resolver.resolve("db.slow");
        CompletionStage<InetAddress> other = resolver.resolve("db.test");
        usual.remove().run();
        assertThat(other).isCompleted();
        assertThat(waiting).isNotDone();

        zoneTimesOut = false;
        slow.remove().run();
        CompletionStage<InetAddress> recovered = resolver.resolve("db.slow");
        usual.remove().run();
        assertThat(recovered).isCompleted();
        assertThat(resolver.slowLookups()).isEqualTo(1);
    }
}
