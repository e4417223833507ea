package io.registry.server.udp;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs send tasks in order on a separate thread. The tasks of one turn are handed over together. The backlog is limited
 * in bytes, and {@link #isReady} applies backpressure.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class Sender {

    private static final Logger LOG = LoggerFactory.getLogger(Sender.class);

    /** Keeps turns short, so resuming many subscribers does not delay registrations. */
    private static final int RESUMED_PER_TURN = 64;

    private final Executor thread;
    private final UdpEndpoint.Runnables onLoop;
    private final long bytesMax;
    private final Set<Runnable> blocked = new LinkedHashSet<>();
    private List<Runnable> batch = new ArrayList<>();
    private long batchBytes;

    /** Queued bytes. The loop adds and the sender's thread subtracts. */
    private final AtomicLong backlog = new AtomicLong();

    /** Whether a subscriber is waiting for the backlog to shrink. */
    private final AtomicBoolean awaited = new AtomicBoolean();

    /** The backlog may exceed {@code bytesMax} by the tasks of one turn. */
    Sender(Executor thread, UdpEndpoint.Runnables onLoop, long bytesMax) {
        this.thread = thread;
        this.onLoop = onLoop;
        this.bytesMax = bytesMax;
    }

    /** Returns whether the backlog is below the limit. If not, {@code ready} runs on the loop once it is. */
    boolean isReady(Runnable ready) {
        if (hasRoom()) {
            return true;
        }
        blocked.add(ready);
        awaited.set(true);
        // The sender's thread may have drained the backlog before it saw the flag.
        wakeBlocked();
        return false;
    }

    /** Queues a task that retains {@code bytes} until it has run. */
    void submit(long bytes, Runnable task) {
        if (batch.isEmpty()) {
            onLoop.post(this::pass);
        }
        batch.add(task);
        batchBytes += bytes;
        backlog.addAndGet(bytes);
    }

    private void pass() {
        List<Runnable> tasks = batch;
        long bytes = batchBytes;
        batch = new ArrayList<>();
        batchBytes = 0;
        thread.execute(() -> {
            tasks.forEach(Sender::run);
            backlog.addAndGet(-bytes);
            wakeBlocked();
        });
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("UDP push failed, continuing", e);
        }
    }

    private boolean hasRoom() {
        return backlog.get() < bytesMax;
    }

    private void wakeBlocked() {
        if (hasRoom() && awaited.compareAndSet(true, false)) {
            onLoop.post(this::resume);
        }
    }

    private void resume() {
        for (int i = 0; i < RESUMED_PER_TURN && hasRoom() && !blocked.isEmpty(); i++) {
            Runnable next = blocked.iterator().next();
            blocked.remove(next);
            run(next);
        }
        if (!blocked.isEmpty()) {
            awaited.set(true);
            wakeBlocked();
        }
    }
}
