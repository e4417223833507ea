package io.registry.api.listen;

/** Ends a subscription, so that its owner need not keep the listener. */
@FunctionalInterface
public interface ListenerHandle extends AutoCloseable {

    /** Removes the listener. Closing again has no effect, and neither has closing after the service. */
    @Override
    void close();
}
