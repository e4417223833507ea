package io.registry.server.http;

import java.util.concurrent.CompletionStage;

/**
 * Answers the requests of a route when there is something to say, which may take half a minute. No thread waits for that.
 *
 * <p><b>Threading</b>: called on a container thread, and must not block; what it returns may complete on any.
 */
public interface LongPollHandler {

    /**
     * Begins to serve a call.
     *
     * @return the answer; never failed
     * @throws io.registry.api.error.RegistryException to refuse it
     */
    CompletionStage<Answer> begin(HttpCall call);

    /** Returns when a refusal is told: callers that poll come again as soon as they are answered. */
    CompletionStage<Answer> refused(Answer refusal);

    /** Stands in the table of routes for a handler that answers later. */
    record Holding(LongPollHandler handler) implements Handler {
        @Override
        public Answer handle(HttpCall call) {
            throw new IllegalStateException("call: " + call.path() + " (expected: one that may be answered later)");
        }
    }
}
