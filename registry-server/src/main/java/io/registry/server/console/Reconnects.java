package io.registry.server.console;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.command.Readiness;
import java.time.Duration;

/**
 * Knows when this member's subscriptions do not show what consumers call, because they are still returning from its
 * restart or pause. Any thread.
 */
final class Reconnects {

    /** nacos-client retries after up to 5 s, and subscribes up to 3 s later. */
    private static final Duration RETURN = Duration.ofSeconds(10);

    /** Our client keeps the instances that it knew for 7 s after it reconnects, and until its next health check. */
    private static final Duration PROBATION = Duration.ofSeconds(12);

    /** Later connections count as new consumers. Otherwise a steady arrival of those would hold up every drain. */
    private static final Duration RECONNECTS_END = Duration.ofMinutes(1);

    private final Readiness readiness;
    private final DistroClock clock;
    private volatile boolean served;
    private volatile long servingMillis;

    Reconnects(Readiness readiness, DistroClock clock) {
        this.readiness = readiness;
        this.clock = clock;
    }

    /** Called when the member begins to serve. */
    void serving() {
        servingMillis = clock.monotonicMillis();
        served = true;
    }

    /** Whether subscribers may be on their way to or from this member, so that no member lists them. */
    boolean areExpected() {
        return !readiness.isServing() || uptimeMillis() < RETURN.toMillis();
    }

    /** Whether a client may still use instances that no list on this connection has had. */
    boolean mayKeepEarlierList(ConnectionDetails connection) {
        return uptimeMillis() < RECONNECTS_END.toMillis()
                && ConnectionDetails.isOwnClient(connection.version())
                && clock.wallMillis() - connection.connectedMillis() < PROBATION.toMillis();
    }

    private long uptimeMillis() {
        return served
                ? clock.monotonicMillis()
                        - Math.max(servingMillis, clock.standstill().overMillis())
                : 0;
    }
}
