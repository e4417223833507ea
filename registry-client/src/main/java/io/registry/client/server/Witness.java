package io.registry.client.server;

import io.registry.client.runtime.ClientLoop;
import java.time.Duration;

/**
 * A source of instance lists: a gRPC connection, or a server process reached over HTTP. A new source is on
 * <i>probation</i>: it may add instances but not remove those known from other sources. A server that has just started
 * knows no instances, and providers need a few seconds to reconnect.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class Witness {

    /** The most uptime credited per message. The server may have paused during a longer gap. */
    private static final long PROOF_MILLIS_MAX = 3_000;

    private final ClientLoop loop;
    private final Duration silenceMax;
    private long heardMillis;

    /** The uptime credited so far. */
    private long provenMillis;

    /**
     * Starts a probation.
     *
     * @param silenceMax the gap between messages that restarts an unfinished probation
     */
    public Witness(ClientLoop loop, Duration silenceMax) {
        this.loop = loop;
        this.silenceMax = silenceMax;
        this.heardMillis = loop.nowMillis();
    }

    /** Records a message from the source. */
    public void heard() {
        long nowMillis = loop.nowMillis();
        if (isNew()) {
            provenMillis = isSilent() ? 0 : provenMillis + Math.min(PROOF_MILLIS_MAX, nowMillis - heardMillis);
        }
        heardMillis = nowMillis;
    }

    /** Whether the time since the last message exceeds the limit. */
    public boolean isSilent() {
        return loop.nowMillis() - heardMillis > silenceMax.toMillis();
    }

    /** Whether the source is on probation, so that its lists may be incomplete. */
    public boolean isNew() {
        return provenMillis < loop.patience().newcomer().toMillis();
    }
}
