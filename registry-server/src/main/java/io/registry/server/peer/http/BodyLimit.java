package io.registry.server.peer.http;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size of one request body and of all bodies in flight. Thread-safe.
 *
 * @param left the remaining shared budget in bytes; null if {@code bytesMax} is too small to need one
 */
record BodyLimit(int bytesMax, @Nullable AtomicLong left) {

    /** Reserves bytes; returns false if the budget is exhausted. */
    boolean take(int bytes) {
        if (left == null || left.addAndGet(-bytes) >= 0) {
            return true;
        }
        left.addAndGet(bytes);
        return false;
    }

    void release(int bytes) {
        if (left != null) {
            left.addAndGet(bytes);
        }
    }

    /** Returns the error message for an oversized body. */
    String text() {
        return "body: too long (expected: at most " + bytesMax + " bytes)";
    }
}
