package io.registry.proto.payload;

import java.util.Set;

/**
 * Starts, renews or cancels a watch for services whose names match a pattern.
 *
 * @param namespace the default namespace if the client sent none
 * @param groupKeyPattern {@code namespace>>group pattern>>service pattern}
 * @param receivedGroupKeys the services that the client knows, as {@code namespace@@group@@name}; unmodifiable
 * @param watchType valid only if {@link #WATCH} or {@link #CANCEL_WATCH}
 * @param initializing whether the client still waits for its initial sync
 */
public record NamingFuzzyWatchRequest(
        String namespace, String groupKeyPattern, Set<String> receivedGroupKeys, String watchType, boolean initializing)
        implements RequestPayload {

    public static final String TYPE = "NamingFuzzyWatchRequest";

    /** Begins or repeats a watch. */
    public static final String WATCH = "WATCH";

    /** Ends a watch. */
    public static final String CANCEL_WATCH = "CANCEL_WATCH";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "NamingFuzzyWatchResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.fuzzyWatch(this);
    }
}
