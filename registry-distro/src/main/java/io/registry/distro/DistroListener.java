package io.registry.distro;

import io.registry.distro.member.Member;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Receives every change to the store, whether from a local write, a peer or a timeout.
 *
 * <p><b>Threading:</b> called on the loop after the store has changed, inside the call or timer that changed it. A
 * listener may call the protocol; the resulting change is delivered reentrantly.
 *
 * <p><b>Errors:</b> exceptions go to {@link #failed}. The record stays stored and processing continues.
 *
 * @param <K> the key of a part of the data
 * @param <D> the data that clients publish
 */
@FunctionalInterface
public interface DistroListener<K, D> {

    void changed(DistroChange<K, D> change);

    /** Called when another member goes up or down, restarts, or changes state. */
    default void memberChanged(Member member) {}

    /**
     * Called when two nodes stored different content for a heartbeat client. Only the client knows which is right, so
     * it should be asked to register again.
     */
    default void onConflict(ClientId client) {}

    /**
     * Called for a tombstone of a client without a live record. No live data changes, but the listener may still retain
     * that client's instances.
     */
    default void onTombstone(DistroRecord<D> tombstone) {}

    /** Called when a record is quarantined because a peer cannot accept it. The peer keeps its previous version. */
    default void setAside(NodeId peer, ClientId client) {}

    /** Called when this node has finished loading: once after start, and once after each process pause. */
    default void ready() {}

    /**
     * Called when this listener or the data port throws. Processing continues; the default logs the failure.
     *
     * @param client the client whose record was being processed, if any
     */
    default void failed(@Nullable ClientId client, RuntimeException failure) {
        LoggerFactory.getLogger(DistroListener.class)
                .error("failed to apply or report a client record: client={}", client, failure);
    }
}
