package io.registry.server.grpc;

import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.net.SharedArrays;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total memory of large outbound messages. gRPC copies each message and buffers it until the client reads
 * it.
 *
 * <p>A message of any size is admitted while the total is below the limit. Otherwise the sender waits for a callback.
 * Responses that wait keep their bodies meanwhile, under a limit of their own. {@link StalledReaders} closes connections that keep
 * others waiting.
 *
 * <p>A connection may have 1MB of large responses unread, or a single one. Its further responses wait.
 *
 * <p><b>Threading</b>: any thread. The lock guards the waiters and the queued bodies; callbacks run outside it.
 */
final class OutboundBudget {

    /** Messages up to this size in bytes do not wait here. {@link UnreadResponses} and each stream's backlog bound them. */
    static final int SHORT_MAX = 16 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(OutboundBudget.class);

    /** Waiters woken per release. Few, because one large message may use all the freed memory. */
    private static final int WAKE_BATCH = 16;

    private static final int FIRST_BUFFER_BYTES = 4 * 1024;
    private static final int BUFFER_BYTES_MAX = 1 << 20;

    private final long bytesMax;
    private final long queuedBytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong releases = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private final SharedArrays queued = new SharedArrays();

    OutboundBudget(long bytesMax, long queuedBytesMax) {
        this.bytesMax = bytesMax;
        this.queuedBytesMax = queuedBytesMax;
    }

    /**
     * Returns the memory that gRPC's copy of a message may take. It does not know the length of a compressed one in advance,
     * so it begins with a buffer of 4 KB, and doubles the size of each further one up to 1 MB.
     */
    static int bufferBytes(OutboundEnvelope message) {
        int size = message.size();
        if (!message.isCompressed()) {
            return size;
        }
        return size <= FIRST_BUFFER_BYTES ? FIRST_BUFFER_BYTES : size + Math.min(2 * size, BUFFER_BYTES_MAX);
    }

    long bytes() {
        return bytes.get();
    }

    /** Returns how often memory has been released. */
    long releases() {
        return releases.get();
    }

    boolean hasRoom() {
        return bytes.get() < bytesMax;
    }

    /** Returns whether others have to wait, or cannot even do that. */
    boolean isExhausted() {
        lock.lock();
        try {
            return !hasRoom() || queued.bytes() >= queuedBytesMax;
        } finally {
            lock.unlock();
        }
    }

    /** Counts the body of a response that has to wait, or returns false if too many bytes wait already. */
    boolean queue(List<byte[]> body) {
        lock.lock();
        try {
            boolean admitted = queued.bytes() < queuedBytesMax;
            if (admitted) {
                queued.add(body);
            }
            return admitted;
        } finally {
            lock.unlock();
        }
    }

    void dequeue(List<byte[]> body) {
        lock.lock();
        try {
            queued.remove(body);
        } finally {
            lock.unlock();
        }
    }

    void take(long size) {
        bytes.addAndGet(size);
    }

    /** Releases a message after the client has read it or disconnected. */
    void release(long size) {
        if (size != 0) {
            bytes.addAndGet(-size);
            releases.incrementAndGet();
            wake(WAKE_BATCH);
        }
    }

    /** Runs the callback once when memory is available. */
    void await(Runnable waiter) {
        lock.lock();
        try {
            waiting.add(waiter);
        } finally {
            lock.unlock();
        }
        if (hasRoom()) {
            // A concurrent release may have missed this waiter.
            wake(WAKE_BATCH);
        }
    }

    /** Wakes all waiters if memory is available. Needed because a woken waiter may send, and so release, nothing. */
    void wakeAll() {
        wake(Integer.MAX_VALUE);
    }

    /** Lets the latest waiters go first, and the earliest last. */
    void reverseWaiters() {
        lock.lock();
        try {
            List<Runnable> all = new ArrayList<>(waiting);
            Collections.reverse(all);
            waiting.clear();
            waiting.addAll(all);
        } finally {
            lock.unlock();
        }
    }

    /** One at a time, so that those for whom no memory is left keep their places. */
    private void wake(int max) {
        for (int woken = 0; woken < max && hasRoom(); woken++) {
            Runnable first = takeFirst();
            if (first == null) {
                return;
            }
            run(first);
        }
    }

    private @Nullable Runnable takeFirst() {
        lock.lock();
        try {
            Iterator<Runnable> all = waiting.iterator();
            if (!all.hasNext()) {
                return null;
            }
            Runnable first = all.next();
            all.remove();
            return first;
        } finally {
            lock.unlock();
        }
    }

    private static void run(Runnable waiter) {
        try {
            waiter.run();
        } catch (RuntimeException | Error e) {
            // Netty throws an Error when direct memory runs out. The other waiters must still run.
            LOG.error("failed to send a queued message", e);
        }
    }
}
