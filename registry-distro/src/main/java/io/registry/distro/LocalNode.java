package io.registry.distro;

import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Timeouts;
import io.registry.distro.port.DataPort;
import java.util.Objects;
import java.util.Set;

/**
 * This node's identity, configuration and ports.
 *
 * @param incarnation the node's generation, which increases at every start
 * @param rules the enabled rules; all of them except in ablation tests
 */
record LocalNode<K, D>(NodeId id, long incarnation, DistroConfig config, DistroPorts<K, D> ports, Set<Rule> rules) {

    boolean owns(DistroRecord<?> record) {
        return record.isOwnedBy(id, incarnation);
    }

    boolean isEnabled(Rule rule) {
        return rules.contains(rule);
    }

    SyncConfig sync() {
        return config.sync();
    }

    DataPort<K, D> data() {
        return ports.data();
    }

    /** Returns the timeouts of a heartbeat client's live record. */
    Timeouts timeouts(DistroRecord<D> record) {
        return ports.heartbeats().timeouts(Objects.requireNonNull(record.data()));
    }

    /** The monotonic time. */
    long nowMillis() {
        return ports.clock().monotonicMillis();
    }
}
