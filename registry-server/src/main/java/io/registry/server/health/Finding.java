package io.registry.server.health;

import io.registry.server.health.HealthProbe.Outcome;
import java.util.Locale;

/** What one probe says about an ephemeral instance. */
enum Finding {
    /** It accepted the connection of a TCP check, or answered with a status of 2xx. */
    PASSES,
    /** It answered 503, which says that it cannot serve. */
    UNAVAILABLE,
    /** It failed as a sick instance does, but also one that lacks the port or the path. */
    FAILS,
    /** The probe did not arrive, or was sent away with a status below 500. That says nothing about the instance. */
    UNCLEAR;

    static Finding of(Outcome outcome) {
        Integer status = outcome.status();
        if (status != null) {
            return status / 100 == 2 ? PASSES : status == 503 ? UNAVAILABLE : status >= 500 ? FAILS : UNCLEAR;
        }
        return switch (outcome.reason()) {
            case CONNECTED -> PASSES;
            case REFUSED, RESPONSE_TIMEOUT, BAD_RESPONSE -> FAILS;
            case STATUS, CONNECT_TIMEOUT, UNREACHABLE, UNKNOWN_HOST, NOT_ALLOWED, BAD_PORT -> UNCLEAR;
        };
    }

    /** Returns how a probe ended, in the words that a failing instance is marked with. */
    static String cause(Outcome outcome) {
        return switch (outcome.reason()) {
            case STATUS -> "HTTP " + outcome.status();
            case CONNECTED -> "connected";
            case REFUSED -> "connection refused";
            case CONNECT_TIMEOUT -> "connection timed out";
            case UNREACHABLE -> "host unreachable";
            case UNKNOWN_HOST -> "unknown host";
            case RESPONSE_TIMEOUT -> "response timed out";
            case BAD_RESPONSE -> "no valid HTTP response";
            case NOT_ALLOWED -> "address not allowed";
            case BAD_PORT -> "invalid port";
        };
    }

    /** The name in the API. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
