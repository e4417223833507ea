package io.registry.server.notify;

import java.time.Duration;

/**
 * Why a call did not deliver its message.
 *
 * @param cause our own words and numbers only, since an exception or a response may quote the URL
 * @param retryAfter the wait that the receiver has asked for; zero if none
 * @param contentRefused whether a robot would refuse the same text again
 */
record Failure(String cause, Duration retryAfter, boolean contentRefused) {

    Failure(String cause) {
        this(cause, Duration.ZERO, false);
    }
}
