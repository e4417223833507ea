package io.registry.server.core.push;

import io.registry.server.core.service.ServiceAnswer;

/**
 * Sends pushes to one subscriber.
 *
 * <p><b>Threading</b>: called on the loop only; must not block or throw.
 */
public interface Pusher {

    /** Returns whether the subscriber is writable. If not, it gets only the latest state later. */
    boolean isReady();

    /** Returns whether the shared outbound budget admits this many bytes. If not, the push is deferred. */
    default boolean hasRoom(long bytes) {
        return true;
    }

    /** Returns the size above which the subscriber gets no list. */
    default MessageLimit limit() {
        return MessageLimit.NONE;
    }

    void send(Push push);

    /** Tells the subscriber that its list has outgrown its {@link #limit}, if it understands such a notice. */
    default void withheld(ServiceAnswer list) {}

    /**
     * Runs a task after all earlier pushes are written to the network.
     *
     * @param task must be short; runs on any thread, or never if the transport closes first
     */
    void whenWritten(Runnable task);

    /**
     * Returns whether acknowledgements go to {@link PushService#acknowledged}, which then handles retries. A transport
     * with its own retries returns false, and its pushes count as acknowledged when sent.
     */
    boolean acknowledges();

    /** Returns whether the subscriber understands {@link Push.Change}. */
    boolean takesChanges();

    /** Returns false for a mirror, which subscribes to every service and calls none. */
    default boolean isConsumer() {
        return true;
    }
}
