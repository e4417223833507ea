package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The waits for work that a server has put off. */
class TargetTest {

    private final Network network = new Network();
    private final Table table = new Table(List.of("one"));
    private final AtomicLong reads = new AtomicLong();

    @AfterEach
    void close() {
        network.close();
    }

    @Test
    void cpuTimeCountsUpToTheLastPushAndNoFurther() throws InterruptedException {
        Target target = target(reads::get, Duration.ofMinutes(5));

        // Each look at the pushes costs a second. The tenth finds one push, and no other follows.
        double cpu = target.cpuSecondsUntilLastPush(() -> reads.incrementAndGet() < 10 ? 0 : 1);

        assertThat(cpu).isEqualTo(10);
    }

    @Test
    void aServerThatNeverEndsItsWorkGetsANote() throws InterruptedException {
        Target target = target(reads::incrementAndGet, Duration.ZERO);

        target.cpuSecondsUntilLastPush(reads::incrementAndGet);
        target.letRecover();

        assertThat(table.markdown()).contains("one: still pushing", "one: still busy");
    }

    @Test
    void theWaitForCalmEndsWithTheWorkAndNoSooner() throws InterruptedException {
        // Each of the first four readings costs a second, and a look takes two.
        Target target = target(() -> Math.min(reads.incrementAndGet(), 4), Duration.ofMinutes(5));

        target.awaitCalm();

        assertThat(reads).hasValue(6);
        assertThat(table.markdown()).doesNotContain("still busy");
    }

    private Target target(LongSupplier cpuSeconds, Duration timeout) {
        ProcessHandle.Info info = fake(
                ProcessHandle.Info.class,
                (self, method, args) -> Optional.of(Duration.ofSeconds(cpuSeconds.getAsLong())));
        ProcessHandle process = fake(ProcessHandle.class, (self, method, args) -> info);
        ServerProcesses processes = new ServerProcesses(List.of(process), note -> {});
        return new Target(new Server("one", List.of()), processes, "bench", network, timeout, table, line -> {});
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(TargetTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
