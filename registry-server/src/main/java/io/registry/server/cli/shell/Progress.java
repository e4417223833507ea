package io.registry.server.cli.shell;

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
