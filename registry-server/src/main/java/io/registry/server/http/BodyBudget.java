package io.registry.server.http;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of request and response bodies in flight.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class BodyBudget {

    private final int bodyBytesMax;
    private final long allBytesMax;
    private final AtomicLong allBytes = new AtomicLong();
    private final AnswerBudget answers;

    /**
     * Creates a budget.
     *
     * @param bodyBytesMax the limit for one request body
     * @param allBytesMax the limit for all request bodies (at least one fits), and separately for all responses
     */
    public BodyBudget(int bodyBytesMax, long allBytesMax) {
        this.bodyBytesMax = bodyBytesMax;
        this.allBytesMax = Math.max(bodyBytesMax, allBytesMax);
        this.answers = new AnswerBudget(allBytesMax);
    }

    AnswerBudget answers() {
        return answers;
    }

    int bodyBytesMax() {
        return bodyBytesMax;
    }

    void take(int bytes) throws Exhausted {
        if (allBytes.addAndGet(bytes) > allBytesMax) {
            allBytes.addAndGet(-bytes);
            throw new Exhausted();
        }
    }

    void release(int bytes) {
        allBytes.addAndGet(-bytes);
    }

    /** The budget has no room for another request body. */
    static final class Exhausted extends IOException {
        private static final long serialVersionUID = 1L;
    }
}
