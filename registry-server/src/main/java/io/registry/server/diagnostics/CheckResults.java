package io.registry.server.diagnostics;

import io.registry.api.model.ServiceKey;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What this member's health checks of persistent instances have found. Any thread. */
public interface CheckResults {

    /** How a check ended. */
    enum Reason {
        /** A TCP check connected. */
        CONNECTED,
        /** An HTTP check got a status, expected or not. */
        STATUS,
        REFUSED,
        CONNECT_TIMEOUT,
        /** The connection failed in another way, such as for lack of a route. */
        UNREACHABLE,
        UNKNOWN_HOST,
        RESPONSE_TIMEOUT,
        /** The connection ended without a response, or the response was not HTTP. */
        BAD_RESPONSE,
        /** Checks may not connect to this address. */
        NOT_ALLOWED,
        BAD_PORT;

        /** The name in the API. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The latest result. It is part of the API and travels between members.
     *
     * @param passed null if the check was skipped
     * @param status the HTTP status, if one arrived
     * @param sinceMillis since when every check on this member has ended like this
     */
    record Last(
            @Nullable Boolean passed,
            Reason reason,
            @Nullable Integer status,
            long sinceMillis) {}

    /** Returns whether this member runs the checks. */
    boolean isChecking();

    /** Returns null if the instance has no check, or has not been checked yet. */
    @Nullable
    Last last(ServiceKey service, String ip, int port);
}
