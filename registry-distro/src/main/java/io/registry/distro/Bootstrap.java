package io.registry.distro;

import io.registry.distro.model.NodeState;
import io.registry.distro.port.DistroClock;

/**
 * Tracks a node from start until it is settled. The node waits briefly for its peers, and becomes ready once it has
 * loaded their records. After a process pause it loads again and keeps the records it has.
 *
 * <p>By default, a starting server waits up to 25 s to hear a majority, and then 5 s for the other members. Raft waits
 * 30 s for a leader anyway, but counts from earlier in the start, so on a slow host a member that is alone can serve
 * some seconds after that.
 *
 * <p><b>Threading:</b> runs on the loop, except for {@link #isBehind}.
 */
final class Bootstrap {

    private final long peerWaitMillis;
    private final long deadlineMillis;
    private final long settleMillis;
    private final DistroClock clock;
    private boolean expectsMajority;
    private boolean gaveUp;
    private volatile NodeState state = NodeState.LOADING;
    private volatile int pauseCount;
    private volatile boolean reloading;
    private boolean fromSettled;
    private long startMillis;
    private long waitingSinceMillis;
    private long progressMillis;
    private long leastLeft;

    Bootstrap(DistroConfig config, DistroClock clock) {
        this.clock = clock;
        this.peerWaitMillis = config.sync().memberDownAfter().toMillis();
        this.deadlineMillis = config.sync().loadDeadline().toMillis();
        this.settleMillis = config.ownerLease().toMillis();
    }

    void start(long atMillis) {
        startMillis = atMillis;
        waitingSinceMillis = atMillis;
        progressMillis = atMillis;
        leastLeft = Long.MAX_VALUE;
        pauseCount = clock.standstill().number();
    }

    /** Whether the process has paused since the last {@link #start} or {@link #startAgain}. */
    boolean hasPaused() {
        return clock.standstill().number() != pauseCount;
    }

    /**
     * Starts over after a process pause.
     *
     * @param toLoad whether any peer is up; if not, the state stays unchanged
     */
    void startAgain(long atMillis, boolean toLoad) {
        if (toLoad) {
            reloading |= state.isReady();
            gaveUp = false;
            // Set before the pause count: a thread that sees the new count must also see LOADING.
            state = NodeState.LOADING;
        }
        start(toLoad ? atMillis : startMillis);
    }

    /** Whether the node had been ready and is reloading after a pause. */
    boolean isReloading() {
        return reloading && !state.isReady();
    }

    /** When the current or last load began. */
    long startMillis() {
        return startMillis;
    }

    /** Whether the process paused and the node has not reloaded yet. Thread-safe. */
    boolean isBehind() {
        return hasPaused() || isReloading();
    }

    boolean isReady() {
        return state.isReady();
    }

    NodeState state(long nowMillis) {
        if (state == NodeState.READY && (fromSettled || nowMillis - startMillis >= settleMillis)) {
            state = NodeState.SETTLED;
        }
        return state;
    }

    /**
     * Whether the first load still waits for a peer that it reaches but has not heard. One deadline would be too short:
     * Kubernetes's DNS keeps this node's former address for 30 s, and the peer then has to connect. The wait counts as
     * progress, so that the load from that peer has its full time.
     */
    boolean awaitsUnheard(long nowMillis) {
        boolean waits = !reloading && nowMillis - startMillis < 2 * deadlineMillis;
        if (waits) {
            progressMillis = nowMillis;
        }
        return waits;
    }

    void expectMajority(boolean expected) {
        expectsMajority = expected;
    }

    /**
     * Whether the first load still waits for a majority. The wait for the remaining peers begins when it is heard, and has
     * to fit before the deadline.
     */
    boolean awaitsMajority(long nowMillis, boolean heard) {
        if (expectsMajority && heard) {
            expectsMajority = false;
            waitingSinceMillis = nowMillis;
        }
        return expectsMajority && !reloading && nowMillis + peerWaitMillis - startMillis < deadlineMillis;
    }

    /**
     * Postpones the deadline while the first load advances, since its duration grows with the data. Only a new low
     * counts, so a peer that keeps failing cannot postpone it for ever. A node that reloads has data to serve.
     */
    void leftToLoad(long left, long nowMillis) {
        if (left < leastLeft && !reloading) {
            leastLeft = left;
            progressMillis = nowMillis;
        }
    }

    /** Counts progress anew, because the load has grown. */
    void moreToLoad() {
        leastLeft = Long.MAX_VALUE;
    }

    /** Makes the node ready if possible; returns true only on that transition. */
    boolean readyNow(long nowMillis, boolean allPeersSeen, boolean settledPeer, boolean loaded) {
        if (state.isReady()) {
            return false;
        }
        boolean complete = (allPeersSeen || hasWaited(nowMillis)) && loaded;
        if (!complete && nowMillis - progressMillis < deadlineMillis) {
            return false;
        }
        fromSettled = complete && settledPeer;
        state = NodeState.READY;
        return true;
    }

    /** Returns true once per load, when the wait for unresponsive peers times out. */
    boolean givesUpNow(long nowMillis) {
        boolean now = !gaveUp && !state.isReady() && hasWaited(nowMillis);
        gaveUp |= now;
        return now;
    }

    /** Whether the wait for peers that have not appeared is over. */
    boolean hasWaited(long nowMillis) {
        return nowMillis - waitingSinceMillis >= peerWaitMillis;
    }
}
