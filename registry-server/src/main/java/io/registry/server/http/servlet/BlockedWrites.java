package io.registry.server.http.servlet;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the threads that wait for a full socket. Beyond the limit, the reader that has kept its thread waiting longest
 * is cut off. One that reads, such as the download of a backup, begins a new wait with each write.
 *
 * <p>Clients share 200 threads, of which 50 may wait like this.
 *
 * <p><b>Threading</b>: thread-safe; the lock guards the map.
 */
final class BlockedWrites {

    private final int max;
    private final LongAdder cutOff;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Reader, Thread> awaited = new LinkedHashMap<>();

    BlockedWrites(int max, LongAdder cutOff) {
        this.max = max;
        this.cutOff = cutOff;
    }

    /** Call on the thread that is about to wait, and then {@link #end}. */
    void begin(Reader reader) {
        lock.lock();
        try {
            awaited.put(reader, Thread.currentThread());
            if (awaited.size() > max) {
                Map.Entry<Reader, Thread> longest =
                        awaited.entrySet().iterator().next();
                longest.getKey().cutOff();
                // The poller would wake the thread too, but lags when all threads are busy.
                longest.getValue().interrupt();
                awaited.remove(longest.getKey());
                cutOff.increment();
            }
        } finally {
            lock.unlock();
        }
    }

    void end(Reader reader) {
        lock.lock();
        try {
            if (awaited.remove(reader) == null) {
                // The interrupt must not reach the thread's further work.
                Thread.interrupted();
            }
        } finally {
            lock.unlock();
        }
    }
}
