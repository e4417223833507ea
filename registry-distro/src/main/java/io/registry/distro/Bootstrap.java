package io.registry.distro;

import io.registry.distro.model.NodeState;
import io.registry.distro.port.DistroClock;
import java.util.Collection;
import java.util.List;

/**
 * The way of a node from its start until it is settled: waits a moment to hear its peers, takes what it knew before from
 * disk where no peer knows better, and is ready when it has what its peers own. One that stood still goes that way again,
 * with what it has.
 *
 * <p><b>Threading:</b> runs on the loop, but for {@link #isBehind}.
 */
final class Bootstrap<D> {

    private final long hearMillis;
    private final long deadlineMillis;
    private final long settleMillis;
    private final DistroClock clock;
    private Collection<SavedRecord<D>> kept = List.of();
    private boolean decided;
    private boolean gaveUp;
    private volatile NodeState state = NodeState.LOADING;
    private volatile int standstills;
    private volatile boolean again;
    private boolean fromSettled;
    private long startMillis;

    /** Makes a node that has not started. */
    Bootstrap(DistroConfig config, DistroClock clock) {
        this.clock = clock;
        this.hearMillis = config.sync().memberDownAfter().toMillis();
        this.deadlineMillis = config.sync().loadDeadline().toMillis();
        this.settleMillis = config.ownerLease().toMillis();
    }

    /** Takes what the node knew before it was restarted. */
    void keep(Collection<SavedRecord<D>> before) {
        kept = before;
    }

    void start(long atMillis) {
        startMillis = atMillis;
        standstills = clock.standstill().number();
    }

    /** Whether the process has stood still since the last {@link #start} or {@link #startAgain}. */
    boolean hasStoodStill() {
        return clock.standstill().number() != standstills;
    }

    /**
     * Begins anew, since the process stood still.
     *
     * @param toLoad whether there is anybody to ask; if not, the node goes on as it was
     */
    void startAgain(long atMillis, boolean toLoad) {
        if (toLoad) {
            again |= state.isReady();
            gaveUp = false;
            // Before the number: who finds that known, finds the node loading.
            state = NodeState.LOADING;
        }
        start(toLoad ? atMillis : startMillis);
    }

    /** Whether the node was ready before, and loads since it stood still. */
    boolean isAgain() {
        return again && !state.isReady();
    }

    /** Since when the node loads, or has loaded last. */
    long startMillis() {
        return startMillis;
    }

    /** Whether the node stood still after it had been ready, and has not loaded since. From any thread. */
    boolean isBehind() {
        return hasStoodStill() || isAgain();
    }

    boolean isReady() {
        return state.isReady();
    }

    /** How far the node is. */
    NodeState state(long nowMillis) {
        if (state == NodeState.READY && (fromSettled || nowMillis - startMillis >= settleMillis)) {
            state = NodeState.SETTLED;
        }
        return state;
    }

    /** What is to be restored now: all that was kept, once, where no settled peer is there to know better. */
    Collection<SavedRecord<D>> restoreNow(long nowMillis, boolean allHeard, boolean settledPeer) {
        if (decided || !(settledPeer || allHeard || hasWaited(nowMillis))) {
            return List.of();
        }
        decided = true;
        Collection<SavedRecord<D>> all = settledPeer ? List.of() : kept;
        kept = List.of();
        return all;
    }

    /** Whether the node has become ready just now. */
    boolean readyNow(long nowMillis, boolean allHeard, boolean settledPeer, boolean loaded) {
        if (state.isReady()) {
            return false;
        }
        boolean complete = (allHeard || hasWaited(nowMillis)) && loaded;
        if (!complete && nowMillis - startMillis < deadlineMillis) {
            return false;
        }
        fromSettled = complete && settledPeer;
        state = NodeState.READY;
        return true;
    }

    /** Whether the node ceases just now to wait for those that it has not heard. */
    boolean givesUpNow(long nowMillis) {
        boolean now = !gaveUp && !state.isReady() && hasWaited(nowMillis);
        gaveUp |= now;
        return now;
    }

    private boolean hasWaited(long nowMillis) {
        return nowMillis - startMillis >= hearMillis;
    }
}
