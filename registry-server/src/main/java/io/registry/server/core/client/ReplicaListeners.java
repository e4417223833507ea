package io.registry.server.core.client;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.member.Member;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes on what happens in the replica store, to each listener in turn. One that throws is logged and counted, the others
 * are told all the same, and the index is brought in line with the record: so a mistake about one record costs neither
 * another record nor this one.
 *
 * <p><b>Threading</b>: on the loop, but for {@link #failures}; the listeners are set once, before the first change.
 */
public final class ReplicaListeners implements DistroListener<ServiceKey, ClientData> {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaListeners.class);

    /** What is derived from the records, and has to agree with them whatever a listener throws. */
    @FunctionalInterface
    public interface Index {

        /** Shows of a client what its record says, whatever was shown before. */
        void follow(DistroChange<ServiceKey, ClientData> change);
    }

    private final LongAdder failures = new LongAdder();
    private List<DistroListener<ServiceKey, ClientData>> listeners = List.of();
    private Index index = change -> {};

    /**
     * Sets who is told, in this order.
     *
     * @param derived is told of a change once more where somebody has thrown
     */
    public void subscribers(Index derived, List<DistroListener<ServiceKey, ClientData>> all) {
        index = derived;
        listeners = List.copyOf(all);
    }

    /** Returns who is told, in order. */
    public List<DistroListener<ServiceKey, ClientData>> subscribers() {
        return listeners;
    }

    /** Returns how often a listener has thrown: each is a bug. From any thread. */
    public long failures() {
        return failures.sum();
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {
        if (!tell(change.client(), listener -> listener.changed(change))) {
            try {
                index.follow(change);
            } catch (RuntimeException e) {
                failed(change.client(), e);
            } catch (StackOverflowError e) {
                failed(change.client(), tooDeep(e));
            }
        }
    }

    @Override
    public void memberChanged(Member member) {
        tell(null, listener -> listener.memberChanged(member));
    }

    @Override
    public void onConflict(ClientId client) {
        tell(client, listener -> listener.onConflict(client));
    }

    @Override
    public void onTombstone(DistroRecord<ClientData> tombstone) {
        tell(tombstone.client(), listener -> listener.onTombstone(tombstone));
    }

    @Override
    public void setAside(NodeId peer, ClientId client) {
        tell(client, listener -> listener.setAside(peer, client));
    }

    @Override
    public void ready() {
        tell(null, DistroListener::ready);
    }

    @Override
    public void failed(@Nullable ClientId client, RuntimeException failure) {
        failures.increment();
        LOG.error("a change was not taken in by all, the others are told all the same: client={}", client, failure);
    }

    private static RuntimeException tooDeep(StackOverflowError e) {
        return new IllegalStateException("a listener goes too deep", e);
    }

    /** Returns whether all have taken it in. */
    private boolean tell(@Nullable ClientId client, Consumer<DistroListener<ServiceKey, ClientData>> what) {
        boolean all = true;
        for (DistroListener<ServiceKey, ClientData> listener : listeners) {
            try {
                what.accept(listener);
            } catch (RuntimeException e) {
                all = false;
                failed(client, e);
            } catch (StackOverflowError e) {
                all = false;
                failed(client, tooDeep(e));
            }
        }
        return all;
    }
}
