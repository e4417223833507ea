package io.registry.server.cli.shell;

import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** A line on a terminal that counts long work, and is erased at its end. Thread-safe. */
public final class Progress implements AutoCloseable {

    private static final long INTERVAL_NANOS = 200_000_000;
    private static final String ERASE = "\r\u001b[K";

    private final Terminal terminal;
    private final String what;
    private final Lock drawing = new ReentrantLock();
    private long drawnNanos;
    private boolean drawn;

    public Progress(Terminal terminal, String what) {
        this.terminal = terminal;
        this.what = what;
        this.drawnNanos = terminal.nanos();
    }

    /** Runs a task for many items at once, and counts them; see {@link Workers#each}. */
    public <T> void each(Collection<T> items, Workers.Task<T> task) throws IOException, InterruptedException {
        AtomicInteger done = new AtomicInteger();
        try (Workers workers = new Workers()) {
            workers.each(items, Math.min(items.size(), Workers.THREADS), item -> {
                task.run(item);
                show(done.incrementAndGet() + " of " + items.size());
            });
        } finally {
            close();
        }
    }

    public void show(String state) {
        locked(() -> {
            if (terminal.attached().contains(Terminal.Channel.ERR) && terminal.nanos() - drawnNanos >= INTERVAL_NANOS) {
                terminal.err().print(ERASE + what + ": " + Printable.line(state));
                drawnNanos = terminal.nanos();
                drawn = true;
            }
        });
    }

    /** Prints a line of the result, which stays. */
    public void print(String line) {
        locked(() -> {
            close();
            terminal.print(line);
        });
    }

    @Override
    public void close() {
        locked(() -> {
            if (drawn) {
                terminal.err().print(ERASE);
            }
            drawn = false;
        });
    }

    private void locked(Runnable step) {
        drawing.lock();
        try {
            step.run();
        } finally {
            drawing.unlock();
        }
    }
}
