package io.registry.server.boot;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The lines that wait for one output, and the thread that writes them. Adding never waits. If the reader falls too far
 * behind, the oldest lines are dropped, because the latest ones tell why a process has ended. Only
 * {@link #addKept} waits instead.
 *
 * <p><b>Threading</b>: thread-safe. The lock is never held during a write.
 */
final class OutputQueue {

    /** About 20,000 lines. */
    static final int BYTES_MAX = 4 << 20;

    /** The memory that a waiting write takes besides its text. */
    private static final int OVERHEAD_BYTES = 80;

    /** A reader that takes nothing for this long counts as blocked, and nobody waits for it. */
    private static final long BLOCKED_NANOS = Duration.ofSeconds(2).toNanos();

    /** Writes whole lines, and may block. */
    @FunctionalInterface
    interface Write {
        void run() throws IOException;
    }

    private record Waiting(Write write, int bytes, int lines, boolean kept) {}

    private final LongSupplier nanos;
    private final LongConsumer reportGap;

    /** Protects the fields below. */
    private final Lock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    /** The kept lines whose turn to be dropped has come. They are older than all that are {@link #waiting}. */
    private final Deque<Waiting> spared = new ArrayDeque<>();

    /** Includes the write that is under way. */
    private long bytes;

    private long keptBytes;

    private long progressNanos;
    private long dropped;
    private long reported;

    private OutputQueue(LongSupplier nanos, LongConsumer reportGap) {
        this.nanos = nanos;
        this.reportGap = reportGap;
    }

    /** {@code reportGap} gets the number of dropped lines once the reader has caught up. It may add a line. */
    static OutputQueue start(String name, LongSupplier nanos, LongConsumer reportGap) {
        OutputQueue queue = new OutputQueue(nanos, reportGap);
        NodeThreads.daemon("registry-" + name).newThread(queue::writeAll).start();
        return queue;
    }

    void add(Write write, int textBytes, int lines) {
        add(new Waiting(write, textBytes + OVERHEAD_BYTES, lines, false));
    }

    /**
     * Adds a line that is not dropped for others. Waits without a limit while such lines take half of the room. A thread
     * that is interrupted, as at the stop, adds an ordinary line.
     */
    void addKept(Write write, int textBytes) {
        lock.lock();
        try {
            while (keptBytes > BYTES_MAX / 2) {
                changed.await();
            }
            add(new Waiting(write, textBytes + OVERHEAD_BYTES, 1, true));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            add(write, textBytes, 1);
        } finally {
            lock.unlock();
        }
    }

    private void add(Waiting added) {
        lock.lock();
        try {
            if (bytes == 0) {
                progressNanos = nanos.getAsLong();
            }
            bytes += added.bytes();
            keptBytes += added.kept() ? added.bytes() : 0;
            while (bytes > BYTES_MAX && !waiting.isEmpty()) {
                Waiting oldest = waiting.remove();
                if (oldest.kept()) {
                    spared.add(oldest);
                } else {
                    bytes -= oldest.bytes();
                    dropped += oldest.lines();
                }
            }
            waiting.add(added);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Counts the lines that the reader was too slow for, and those whose write has failed. */
    long dropped() {
        lock.lock();
        try {
            return dropped;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until at most so many bytes are unwritten. Returns false instead at the deadline, or if the reader is blocked. */
    boolean awaitAtMost(long unwrittenBytes, long deadlineNanos) {
        lock.lock();
        try {
            while (bytes > unwrittenBytes) {
                long now = nanos.getAsLong();
                long leftNanos = Math.min(deadlineNanos - now, progressNanos + BLOCKED_NANOS - now);
                if (leftNanos <= 0) {
                    return false;
                }
                try {
                    var unused = changed.awaitNanos(leftNanos);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void writeAll() {
        try {
            while (true) {
                write(next());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Waiting next() throws InterruptedException {
        lock.lock();
        try {
            while (waiting.isEmpty()) {
                changed.await();
            }
            return (spared.isEmpty() ? waiting : spared).remove();
        } finally {
            lock.unlock();
        }
    }

    private void write(Waiting next) {
        int failedLines = 0;
        try {
            next.write().run();
            long gap = takeGap();
            if (gap > 0) {
                reportGap.accept(gap);
            }
        } catch (IOException e) {
            // The reader has gone, or its disk is full. This output cannot say so, but the count reaches the problems.
            failedLines = next.lines();
        }
        finish(next, failedLines);
    }

    /** Waits with the report until the queue is empty, so that the report itself is not dropped. */
    private long takeGap() {
        lock.lock();
        try {
            long gap = waiting.isEmpty() ? dropped - reported : 0;
            reported += gap;
            return gap;
        } finally {
            lock.unlock();
        }
    }

    private void finish(Waiting written, int failedLines) {
        lock.lock();
        try {
            bytes -= written.bytes();
            keptBytes -= written.kept() ? written.bytes() : 0;
            dropped += failedLines;
            progressNanos = nanos.getAsLong();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
