package io.registry.distro;

import io.registry.distro.member.Member;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Is told of every change of what clients publish, whether it was written here, arrived from elsewhere, or came with
 * time. The only way out of the store.
 *
 * <p><b>Threading:</b> called on the loop, after the store has changed, within the call or the timer that changed it.
 * May call the protocol; such a change is told at once, inside.
 *
 * <p><b>Errors:</b> what a method throws harms neither the store nor what else was under way: it goes to {@link #failed},
 * and the record stands.
 *
 * @param <K> names a part of the data
 * @param <D> what clients publish
 */
@FunctionalInterface
public interface DistroListener<K, D> {

    /** Takes note of a change. */
    void changed(DistroChange<K, D> change);

    /** Takes note that another member is up or down now, has restarted, or is further than it was. */
    default void memberChanged(Member member) {}

    /**
     * Takes note that another node had registered other content for a client that beats, of which this node holds what is
     * later: the client knows better, and is to be asked to register.
     */
    default void onConflict(ClientId client) {}

    /**
     * Takes note of a tombstone of a client that was not there any more: nothing has changed, but whoever still has a use
     * for what it published should know.
     */
    default void onTombstone(DistroRecord<D> tombstone) {}

    /**
     * Takes note that a peer cannot take what a client publishes: this node tells it no more of that until it changes. The
     * peer shows what it had.
     */
    default void setAside(NodeId peer, ClientId client) {}

    /**
     * Takes note that this node is ready: it has loaded what there was to load. Called once for its start, and once each time
     * that it stood still.
     */
    default void ready() {}

    /**
     * Takes note that something has been thrown where one client's record was taken in or told of, by this listener or by
     * the data itself. What was under way goes on; by default there is a line in the log.
     *
     * @param client whose record it was; null where it was none's
     */
    default void failed(@Nullable ClientId client, RuntimeException failure) {
        LoggerFactory.getLogger(DistroListener.class)
                .error("a client's record could not be taken in or told of: client={}", client, failure);
    }
}
