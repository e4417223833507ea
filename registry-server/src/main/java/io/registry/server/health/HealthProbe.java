package io.registry.server.health;

import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.diagnostics.CheckResults;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries out one check over the network. */
public interface HealthProbe {

    /** How a check ended. */
    enum Result {
        /** The target accepted the connection or returned the expected status. */
        SUCCESS,
        /** The target refused the connection or returned an unexpected status. */
        REFUSED,
        /** Possibly transient: a timeout, a broken connection, or status 302 or 503. */
        FAILURE,
        /** The address is not allowed or the port is invalid. Health stays unchanged. */
        NOT_ASKED
    }

    /** A result with its reason, and the HTTP status if one arrived. */
    record Outcome(
            Result result,
            CheckResults.Reason reason,
            @Nullable Integer status) {

        public Outcome(Result result, CheckResults.Reason reason) {
            this(result, reason, null);
        }
    }

    /**
     * The target of a check. Instances with equal targets share one check.
     *
     * @param host an IP address or host name
     * @param check of type {@code TCP} or {@code HTTP}
     * @param timeout for the connection, and again for the response
     */
    record Target(String host, int port, HealthCheck check, Duration timeout) {

        /** With the timeout of Nacos. */
        public Target(String host, int port, HealthCheck check) {
            this(host, port, check, Duration.ofMillis(500));
        }
    }

    /**
     * Checks a target without blocking or throwing. The check is queued if too many are running.
     *
     * @param outcome called once, on the thread of {@link HealthChecks}
     */
    void check(Target target, Consumer<Outcome> outcome);
}
