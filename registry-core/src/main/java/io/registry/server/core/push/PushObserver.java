package io.registry.server.core.push;

/** Records push metrics. Called on the loop; must not block or throw. */
public interface PushObserver {

    /** A push was handed to the transport; {@code empty} if it lists no instances. */
    void sent(long sinceChangeNanos, boolean empty);

    /** A push completed. It is not {@code acknowledged} if it was rejected, timed out or could not be sent. */
    void over(long sinceChangeNanos, boolean acknowledged);
}
