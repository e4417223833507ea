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
 * Dispatches replica store events to each listener in order. If one throws, the failure is logged and counted, the
 * others still run, and the index is rebuilt from the record.
 *
 * <p><b>Threading</b>: on the loop, except {@link #failures}. The listeners are set once, before the first change.
 */
public final class ReplicaListeners implements DistroListener<ServiceKey, ClientData> {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaListeners.class);

    /** State derived from the records, which must match them even if a listener throws. */
    @FunctionalInterface
    public interface Index {

        /** Rebuilds a client's entries from its record, regardless of their previous state. */
        void follow(DistroChange<ServiceKey, ClientData> change);
    }

    private final LongAdder failures = new LongAdder();
    private List<DistroListener<ServiceKey, ClientData>> listeners = List.of();
    private Index index = change -> {};

    /** Sets the listeners in call order, and the index to repair after one of them throws. */
    public void subscribers(Index derived, List<DistroListener<ServiceKey, ClientData>> all) {
        index = derived;
        listeners = List.copyOf(all);
    }

    public List<DistroListener<ServiceKey, ClientData>> subscribers() {
        return listeners;
    }

    /** Counts listener exceptions, each of which is a bug. */
    public long failures() {
        return failures.sum();
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {
        if (!dispatch(change.client(), listener -> listener.changed(change))) {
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
        dispatch(null, listener -> listener.memberChanged(member));
    }

    @Override
    public void onConflict(ClientId client) {
        dispatch(client, listener -> listener.onConflict(client));
    }

    @Override
    public void onTombstone(DistroRecord<ClientData> tombstone) {
        dispatch(tombstone.client(), listener -> listener.onTombstone(tombstone));
    }

    @Override
    public void setAside(NodeId peer, ClientId client) {
        dispatch(client, listener -> listener.setAside(peer, client));
    }

    @Override
    public void ready() {
        dispatch(null, DistroListener::ready);
    }

    @Override
    public void failed(@Nullable ClientId client, RuntimeException failure) {
        failures.increment();
        LOG.error("replica listener failed, continuing: client={}", client, failure);
    }

    private static RuntimeException tooDeep(StackOverflowError e) {
        return new IllegalStateException("stack overflow in a listener", e);
    }

    /** Returns false if a listener threw. */
    private boolean dispatch(@Nullable ClientId client, Consumer<DistroListener<ServiceKey, ClientData>> event) {
        boolean all = true;
        for (DistroListener<ServiceKey, ClientData> listener : listeners) {
            try {
                event.accept(listener);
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
