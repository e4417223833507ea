package io.registry.client.runtime;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The client's own start, in which it loads its transport, logs in and connects. With little CPU that takes longer than
 * a call may, so the timeouts of calls begin after it. It ends with the first connection, or once every server has been
 * tried.
 *
 * <p>Silent servers make it last about 3 s, and up to 10 s more with a login.
 *
 * <p><b>Threading</b>: for the client loop, but for {@link #isOver()}.
 */
public final class Startup {

    private final ClientLoop loop;
    private final Set<IdleTimer> waiting = new LinkedHashSet<>();
    private volatile boolean over;

    public Startup(ClientLoop loop) {
        this.loop = loop;
    }

    public boolean isOver() {
        return over;
    }

    /** Starts the timeouts that have waited. Further calls have no effect. */
    public void end() {
        over = true;
        waiting.forEach(IdleTimer::start);
        waiting.clear();
    }

    /** Runs a task when a call has timed out. */
    public ClientLoop.Timer timeout(Duration max, Runnable task) {
        if (over) {
            return loop.after(max, task);
        }
        // The first request and its response load classes too.
        IdleTimer timer = new IdleTimer(loop, max, task);
        waiting.add(timer);
        return () -> {
            waiting.remove(timer);
            timer.cancel();
        };
    }
}
