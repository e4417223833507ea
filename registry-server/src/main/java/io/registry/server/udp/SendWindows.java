package io.registry.server.udp;

import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Flow control per subscriber. If many services change at once, their datagrams would overflow the subscriber's receive
 * buffer, and the lost ones would wait ten seconds for a retry or poll.
 *
 * <p>A window is forgotten after a whole period without acknowledgements, so lost ones only slow the pushes down.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class SendWindows {

    /** Unacknowledged datagrams. Linux's default buffer of 208 KiB holds that many at 3 KiB each, with overhead. */
    static final int SIZE = 64;

    static final Duration PERIOD = Duration.ofMillis(250);

    private static final class Window {
        int inFlight;
        boolean idle;

        @Nullable
        Runnable waiting;
    }

    private final DistroTimer timer;
    private final UdpEndpoint.Runnables onLoop;
    private final Map<InetSocketAddress, Window> windows = new LinkedHashMap<>();
    private @Nullable Cancellable armed;

    SendWindows(DistroTimer timer, UdpEndpoint.Runnables onLoop) {
        this.timer = timer;
        this.onLoop = onLoop;
    }

    /** Returns whether the subscriber's window has room. If not, {@code ready} runs on the loop once it has. */
    boolean isReady(InetSocketAddress to, Runnable ready) {
        Window window = windows.get(to);
        if (window == null || window.inFlight < SIZE) {
            return true;
        }
        window.waiting = ready;
        return false;
    }

    void sent(InetSocketAddress to) {
        windows.computeIfAbsent(to, key -> new Window()).inFlight++;
        if (armed == null) {
            armed = timer.after(PERIOD, this::sweep);
        }
    }

    /** Counts superseded datagrams too: they have left the buffer. */
    void acknowledged(InetSocketAddress from) {
        Window window = windows.get(from);
        if (window != null) {
            window.idle = false;
            window.inFlight--;
            if (window.inFlight == 0) {
                windows.remove(from);
            }
            wake(window);
        }
    }

    private void sweep() {
        for (Iterator<Window> each = windows.values().iterator(); each.hasNext(); ) {
            Window window = each.next();
            if (window.idle) {
                each.remove();
                wake(window);
            }
            window.idle = true;
        }
        armed = windows.isEmpty() ? null : timer.after(PERIOD, this::sweep);
    }

    private void wake(Window window) {
        Runnable ready = window.waiting;
        if (ready != null) {
            window.waiting = null;
            onLoop.post(ready);
        }
    }
}
