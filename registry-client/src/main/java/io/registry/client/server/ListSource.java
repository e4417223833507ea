package io.registry.client.server;

import io.registry.client.runtime.ClientLoop;
import java.time.Duration;

/**
 * A source of instance lists: a gRPC connection, or a server process reached over HTTP. A new source is on
 * <i>probation</i>: it may add instances but not remove those known from other sources. A server that has just started
 * knows no instances, and providers need a few seconds to reconnect.
 *
 * <p>Probation starts with the first naming request that the source accepts. Until then it may be rejecting providers
 * too, for example because it restarted without its accounts.
 *
 * <p>Probation lasts 7 s, or 17 s if the source first answered 403.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class ListSource {

    /** The most uptime credited per message. The server may have paused during a longer gap. */
    private static final long CREDIT_MILLIS_MAX = 3_000;

    private final ClientLoop loop;
    private final Duration silenceMax;
    private long lastReceivedMillis;

    /** The uptime credited so far; negative during the extension after a denial. */
    private long uptimeMillis;

    private boolean started;
    private Runnable onStart = () -> {};

    /**
     * Creates a source that has accepted no request yet.
     *
     * @param silenceMax the gap between messages that restarts an unfinished probation
     */
    public ListSource(ClientLoop loop, Duration silenceMax) {
        this.loop = loop;
        this.silenceMax = silenceMax;
        this.lastReceivedMillis = loop.nowMillis();
    }

    /** Sets the callback for the start of the probation. */
    public void onStart(Runnable callback) {
        onStart = callback;
    }

    /** Records that the source accepted a naming request. */
    public void accepted() {
        if (!started) {
            started = true;
            onStart.run();
        }
    }

    /** Records a 403. Before the first accepted request, it extends the probation by the backoff of denied providers. */
    public void denied() {
        if (!started) {
            uptimeMillis = loop.timeouts()
                    .refusedFirst()
                    .minus(loop.timeouts().refusedLast())
                    .toMillis();
        }
    }

    /** Inherits the rest of an extended probation: denied providers keep backing off when the source is replaced. */
    public void succeed(ListSource predecessor) {
        uptimeMillis = Math.min(uptimeMillis, predecessor.uptimeMillis);
    }

    /** Whether the source has accepted a naming request. */
    public boolean hasStarted() {
        return started;
    }

    /** Records a message from the source. */
    public void messageReceived() {
        long nowMillis = loop.nowMillis();
        if (started && isNew()) {
            uptimeMillis = isSilent()
                    ? Math.min(0, uptimeMillis)
                    : uptimeMillis + Math.min(CREDIT_MILLIS_MAX, nowMillis - lastReceivedMillis);
        }
        lastReceivedMillis = nowMillis;
    }

    /** Whether the time since the last message exceeds the limit. */
    public boolean isSilent() {
        return loop.nowMillis() - lastReceivedMillis > silenceMax.toMillis();
    }

    /** Whether the source is on probation, so that its lists may be incomplete. */
    public boolean isNew() {
        return uptimeMillis < loop.timeouts().newcomer().toMillis();
    }
}
