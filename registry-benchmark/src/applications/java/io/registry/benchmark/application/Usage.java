package io.registry.benchmark.application;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The CPU time and the allocation of all Java threads, which leaves out the JIT compilers and the collector. A thread
 * that has ended keeps its last reading.
 *
 * <p><b>Threading</b>: for the thread that answers the benchmark, whose own work counts only where it says so.
 */
final class Usage {

    /** Is loaded only after the start, which it would slow. */
    private static final class Jvm {
        static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    }

    private final Map<Long, Long> nanosOfThreads = new HashMap<>();
    private final Map<Long, Long> bytesOfThreads = new HashMap<>();
    private long ownNanos;
    private long ownBytes;

    /** Counts the work of the check only if it succeeds, so that waiting for a change costs nothing. */
    boolean countIfTrue(BooleanSupplier check) {
        long nanos = Jvm.THREADS.getCurrentThreadCpuTime();
        long bytes = Jvm.THREADS.getCurrentThreadAllocatedBytes();
        boolean result = check.getAsBoolean();
        if (result) {
            ownBytes += Jvm.THREADS.getCurrentThreadAllocatedBytes() - bytes;
            ownNanos += Jvm.THREADS.getCurrentThreadCpuTime() - nanos;
        }
        return result;
    }

    /** Returns the nanoseconds and the bytes so far, with a space between. */
    String read() {
        for (long id : Jvm.THREADS.getAllThreadIds()) {
            if (id != Thread.currentThread().getId()) {
                // A thread that has just ended reads as -1.
                nanosOfThreads.merge(id, Jvm.THREADS.getThreadCpuTime(id), Math::max);
                bytesOfThreads.merge(id, Jvm.THREADS.getThreadAllocatedBytes(id), Math::max);
            }
        }
        return (ownNanos + sum(nanosOfThreads)) + " " + (ownBytes + sum(bytesOfThreads));
    }

    private static long sum(Map<Long, Long> readings) {
        return readings.values().stream().mapToLong(Long::longValue).sum();
    }
}
