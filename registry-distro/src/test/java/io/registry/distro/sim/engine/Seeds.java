package io.registry.distro.sim.engine;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** The seeds of a randomized test. With {@code -Dtests.seeds.seconds}, no further seed starts after that time. */
public final class Seeds {

    private Seeds() {}

    /** Returns consecutive seeds, without gaps even if the stream is parallel. */
    public static LongStream stream(long first, long count) {
        long limitNanos = TimeUnit.SECONDS.toNanos(Long.getLong("tests.seeds.seconds", Long.MAX_VALUE));
        long startNanos = System.nanoTime();
        AtomicLong next = new AtomicLong(first);
        return LongStream.range(0, count)
                .filter(i -> i == 0 || System.nanoTime() - startNanos < limitNanos)
                .map(i -> next.getAndIncrement());
    }

    /** Returns the same seeds for a loop. */
    public static Iterable<Long> of(long first, long count) {
        return () -> stream(first, count).iterator();
    }
}
