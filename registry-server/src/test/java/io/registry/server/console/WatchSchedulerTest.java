package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.http.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The scheduler's share of the CPU, on a virtual clock. */
class WatchSchedulerTest {
    private final AtomicLong now = new AtomicLong();
    private final AtomicLong cpu = new AtomicLong();
    private final WatchScheduler scheduler = new WatchScheduler(Runnable::run, now::get, cpu::get);

    @Test
    void expensiveCallsStayWithinTheShareAndEachGetsItsTurn() {
        List<AtomicInteger> results =
                IntStream.range(0, 200).mapToObj(i -> follow(i, 30, now::get)).toList();
        cpu.set(0);

        pass(Duration.ofMinutes(10));

        assertThat(cpu.get()).isLessThan(now.get() / 20);
        assertThat(results).allMatch(count -> count.get() > 1);
    }

    @Test
    void aCheapChangeIsNotDelayedByExpensiveCalls() {
        AtomicLong version = new AtomicLong();
        AtomicInteger results = follow("cheap", 1, version::get);
        IntStream.range(0, 200).forEach(i -> follow(i, 100, now::get));
        for (int i = 0; i < 100; i++) {
            pass(Duration.ofSeconds(1));
            int before = results.get();
            version.incrementAndGet();
            pass(WatchScheduler.TICK);
            assertThat(results).hasValue(before + 1);
        }
    }

    @Test
    void equalCallsAreEvaluatedOnceAndNotAfterTheLastFollowerHasLeft() {
        ObjLongConsumer<Response> leaving = (answer, checksum) -> {};
        scheduler.follow("left", costing(7), now::get, leaving);
        scheduler.unfollow("left", leaving);
        List<AtomicInteger> results = IntStream.range(0, 200)
                .mapToObj(i -> follow("same", 1, now::get))
                .toList();
        results.forEach(count -> count.set(0));
        cpu.set(0);

        pass(WatchScheduler.TICK);

        assertThat(cpu).hasValue(1_000_000);
        assertThat(results).allMatch(count -> count.get() == 1);
    }

    private AtomicInteger follow(Object key, long millis, LongSupplier version) {
        AtomicInteger results = new AtomicInteger();
        scheduler.follow(key, costing(millis), version, (answer, checksum) -> results.incrementAndGet());
        return results;
    }

    private Supplier<Response> costing(long millis) {
        return () -> {
            cpu.addAndGet(millis * 1_000_000);
            return Response.OK;
        };
    }

    private void pass(Duration time) {
        for (long i = time.dividedBy(WatchScheduler.TICK); i > 0; i--) {
            now.addAndGet(WatchScheduler.TICK.toNanos());
            scheduler.tick();
        }
    }
}
