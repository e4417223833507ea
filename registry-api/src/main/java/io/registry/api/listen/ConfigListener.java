package io.registry.api.listen;

import io.registry.api.model.Config;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Receives the states of a configuration entry. Keep a reference: unsubscribing requires the same object.
 *
 * <p><b>Threading</b>: calls for one subscription are sequential; those for different subscriptions may overlap. A
 * listener that blocks delays only itself. An exception is logged without its message, which may quote the text. The
 * registry learns its class, and shows the listener as having rejected the text.
 */
@FunctionalInterface
public interface ConfigListener {

    /**
     * Called with the current state, and then with each change of the text, in order. Changes that arrive during a call
     * are merged. Servers announce no change of only the type, so it arrives when the client next reads the entry.
     * The listeners of a change set are called once the client has read all of its subscribed entries.
     *
     * @param now empty if a server has reported that the entry does not exist
     */
    void onChange(Optional<Config> now);

    /**
     * Returns whether the first state may come from the disk. If not, the first call waits for a server. Called by each
     * call that subscribes.
     */
    default boolean acceptsDiskCopy() {
        return true;
    }

    /** Returns the executor for callbacks, or null for the client's threads. Called by each call that subscribes. */
    default @Nullable Executor executor() {
        return null;
    }

    /**
     * Returns a task with which several listeners take a change set in one step, or null. Listeners of one service that
     * return the same object are called in a row for all entries that have changed together, and then the task runs. They
     * share the executor of the first, and wait for each other. If the task throws, it has rejected all of these texts.
     * Called by each call that subscribes.
     */
    default @Nullable Runnable afterChanges() {
        return null;
    }
}
