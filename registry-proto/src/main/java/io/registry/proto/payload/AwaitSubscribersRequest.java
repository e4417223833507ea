package io.registry.proto.payload;

import org.jspecify.annotations.Nullable;

/**
 * Waits until every subscriber of a service has acknowledged its current state. This is an extension to the Nacos
 * protocol; send it only to servers that announce {@link #ABILITY}.
 *
 * @param instance what was deregistered, if the client says so. While its address is listed, no subscriber counts
 */
public record AwaitSubscribersRequest(
        String namespace,
        String serviceName,
        String groupName,
        int timeoutMillis,
        @Nullable WireInstance instance) implements NamingRequest {

    public static final String TYPE = "AwaitSubscribersRequest";

    /** A server announces this ability only to clients that announce it. */
    public static final String ABILITY = "awaitSubscribers";

    /** Well below the timeouts at which proxies close idle calls. */
    public static final int TIMEOUT_MILLIS_MAX = 60_000;

    /** Waits without regard to an address. */
    public AwaitSubscribersRequest(String namespace, String serviceName, String groupName, int timeoutMillis) {
        this(namespace, serviceName, groupName, timeoutMillis, null);
    }

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "AwaitSubscribersResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.awaitSubscribers(this);
    }
}
