package io.registry.distro;

import io.registry.distro.port.DataPort;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.distro.port.DistroTransport;
import io.registry.distro.port.HeartbeatPolicy;
import io.registry.distro.port.Jitter;
import io.registry.distro.port.Liveness;

/**
 * The external dependencies of replication.
 *
 * @param <K> the key of a part of the data
 * @param <D> the data that clients publish; immutable
 */
public record DistroPorts<K, D>(
        DataPort<K, D> data,
        DistroTransport<K, D> transport,
        DistroClock clock,
        DistroTimer timer,
        Jitter jitter,
        Liveness liveness,
        HeartbeatPolicy<D> heartbeats) {

    /** For data whose heartbeat clients all have the default timeouts. */
    public DistroPorts(
            DataPort<K, D> data,
            DistroTransport<K, D> transport,
            DistroClock clock,
            DistroTimer timer,
            Jitter jitter,
            Liveness liveness) {
        this(data, transport, clock, timer, jitter, liveness, new HeartbeatPolicy<>() {});
    }
}
