package io.registry.server.eureka;

import io.registry.server.core.event.RegistryLoop;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Cleans a cache once a minute for as long as it has entries, so that an unused one has no timer.
 *
 * <p><b>Threading</b>: any thread; the cleaning runs on the loop.
 */
final class Sweep {

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final RegistryLoop loop;
    private final Runnable clean;
    private final BooleanSupplier isEmpty;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    Sweep(RegistryLoop loop, Runnable clean, BooleanSupplier isEmpty) {
        this.loop = loop;
        this.clean = clean;
        this.isEmpty = isEmpty;
    }

    /** Call after adding an entry. */
    void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            loop.post(() -> loop.after(INTERVAL, this::run));
        }
    }

    private void run() {
        scheduled.set(false);
        clean.run();
        if (!isEmpty.getAsBoolean()) {
            schedule();
        }
    }
}
