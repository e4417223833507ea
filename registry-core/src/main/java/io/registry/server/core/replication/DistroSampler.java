package io.registry.server.core.replication;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.DistroStatus;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.RegistryLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Samples the replication status. Gauges, which read it one value at a time, share one sample per second.
 *
 * <p><b>Threading</b>: any thread; samples are taken on the loop.
 */
public final class DistroSampler {

    /** The age at which {@link #latest} refreshes the sample. */
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    private final RegistryLoop loop;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final DistroClock clock;

    /** Keeps more than one refresh from being queued on the loop. */
    private final AtomicBoolean refreshing = new AtomicBoolean();

    private volatile @Nullable Sample last;

    private record Sample(DistroStatus status, long atMillis) {}

    public DistroSampler(RegistryLoop loop, DistroProtocol<ServiceKey, ClientData> distro, DistroClock clock) {
        this.loop = loop;
        this.distro = distro;
        this.clock = clock;
    }

    /** Takes a fresh sample. Fails with {@code OVERLOADED} if the loop's queue is full. */
    public CompletableFuture<DistroStatus> now() {
        return loop.call(distro::status);
    }

    /** Returns the cached sample, or null if there is none yet. Refreshes a stale one without waiting. */
    public @Nullable DistroStatus latest() {
        Sample known = last;
        if ((known == null || clock.monotonicMillis() - known.atMillis() >= MAX_AGE.toMillis())
                && refreshing.compareAndSet(false, true)) {
            loop.post(this::refresh);
            known = last;
        }
        return known == null ? null : known.status();
    }

    /** Returns whether replication counts the member as down. The cached sample may be old, so a yes is confirmed. */
    public CompletableFuture<Boolean> isDown(NodeId member) {
        return isDown(member, latest())
                ? now().thenApply(status -> isDown(member, status))
                : CompletableFuture.completedFuture(false);
    }

    private static boolean isDown(NodeId member, @Nullable DistroStatus status) {
        return status != null
                && status.peers().stream()
                        .anyMatch(peer -> peer.member().id().equals(member)
                                && !peer.member().up());
    }

    private void refresh() {
        try {
            last = new Sample(distro.status(), clock.monotonicMillis());
        } finally {
            refreshing.set(false);
        }
    }
}
