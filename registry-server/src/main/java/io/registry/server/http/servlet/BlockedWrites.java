package io.registry.server.http.servlet;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the threads that wait for a full socket. Beyond the limit, the reader that has kept its thread waiting longest
 * is cut off. One that reads, such as the download of a backup, begins a new wait with each write.
 *
 * <p><b>Threading</b>: thread-safe; the lock guards the set.
 */
final class BlockedWrites {

    private final int max;
    private final LongAdder cutOff;
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Reader> awaited = new LinkedHashSet<>();

    BlockedWrites(int max, LongAdder cutOff) {
        this.max = max;
        this.cutOff = cutOff;
    }

    void begin(Reader reader) {
        lock.lock();
        try {
            awaited.add(reader);
            if (awaited.size() > max) {
                Reader longest = awaited.iterator().next();
                awaited.remove(longest);
                longest.cutOff();
                cutOff.increment();
            }
        } finally {
            lock.unlock();
        }
    }

    void end(Reader reader) {
        lock.lock();
        try {
            awaited.remove(reader);
        } finally {
            lock.unlock();
        }
    }
}
