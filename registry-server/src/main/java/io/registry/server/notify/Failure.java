package io.registry.server.notify;

import java.time.Duration;

/**
 * Why a call did not deliver its message.
 *
 * @param cause our own words and numbers only, since an exception or a response may quote the URL
 * @param retryAfter the wait that the receiver has asked for; zero if none
 * @param refused whether the receiver has answered, and has not asked for a pause
 */
record Failure(String cause, Duration retryAfter, boolean refused) {

    Failure(String cause) {
        this(cause, Duration.ZERO, false);
    }
}
