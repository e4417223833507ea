package io.registry.distro;

import io.registry.distro.member.Member;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Passes a listener's exceptions to {@link DistroListener#failed}, so that the protocol continues with the next record.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
record GuardedListener<K, D>(DistroListener<K, D> listener) implements DistroListener<K, D> {

    @Override
    public void changed(DistroChange<K, D> change) {
        guard(change.client(), () -> listener.changed(change));
    }

    @Override
    public void memberChanged(Member member) {
        guard(null, () -> listener.memberChanged(member));
    }

    @Override
    public void onConflict(ClientId client) {
        guard(client, () -> listener.onConflict(client));
    }

    @Override
    public void onTombstone(DistroRecord<D> tombstone) {
        guard(tombstone.client(), () -> listener.onTombstone(tombstone));
    }

    @Override
    public void setAside(NodeId peer, ClientId client) {
        guard(client, () -> listener.setAside(peer, client));
    }

    @Override
    public void ready() {
        guard(null, listener::ready);
    }

    @Override
    public void failed(@Nullable ClientId client, RuntimeException failure) {
        listener.failed(client, failure);
    }

    /** Runs a task and reports any failure; returns whether it succeeded. */
    boolean guard(@Nullable ClientId client, Runnable task) {
        try {
            task.run();
            return true;
        } catch (RuntimeException e) {
            listener.failed(client, e);
            return false;
        } catch (StackOverflowError e) {
            listener.failed(client, new IllegalStateException("stack overflow while processing a record", e));
            return false;
        }
    }
}
