package io.registry.server.core.service;

import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.TrafficCommand;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends drains at their expiry. Each member does so by its own clock; the leader then removes them from the store.
 *
 * <p><b>Threading</b>: on the loop only.
 */
public final class DrainExpiry implements Consumer<RegistryEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(DrainExpiry.class);

    /** Longest interval between checks while drains are stored. Covers a new leader and wall-clock jumps. */
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final RegistryLoop loop;
    private final DistroClock clock;
    private final ServiceManager services;
    private final PersistentStore store;
    private final PersistentLog log;

    private @Nullable Cancellable next;
    private boolean proposed;
    private boolean failing;

    public DrainExpiry(
            RegistryLoop loop, DistroClock clock, ServiceManager services, PersistentStore store, PersistentLog log) {
        this.loop = loop;
        this.clock = clock;
        this.services = services;
        this.store = store;
        this.log = log;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.DrainsChanged) {
            schedule();
        }
    }

    private void schedule() {
        if (next != null) {
            next.cancel();
            next = null;
        }
        if (store.state().drains().isEmpty()) {
            return;
        }
        long now = clock.wallMillis();
        long at = now + PERIOD.toMillis();
        for (Drain drain : services.drains().all()) {
            at = Math.min(at, drain.endMillis());
        }
        next = loop.after(Duration.ofMillis(Math.max(1, at - now)), this::check);
    }

    private void check() {
        try {
            services.refreshDrains();
            removeExpired();
        } finally {
            schedule();
        }
    }

    private void removeExpired() {
        long now = clock.wallMillis();
        if (proposed
                || !log.leads()
                || store.state().drains().values().stream().noneMatch(drain -> drain.isExpired(now))) {
            return;
        }
        proposed = true;
        try {
            var unused = log.propose(new TrafficCommand.ExpireDrains(now))
                    .whenComplete((done, failure) -> loop.post(() -> answered(failure)));
        } catch (RuntimeException e) {
            answered(e);
        }
    }

    private void answered(@Nullable Throwable failure) {
        proposed = false;
        if (failure != null && !failing) {
            LOG.warn("failed to remove expired drains, will retry: cause={}", failure.toString());
        }
        failing = failure != null;
    }
}
