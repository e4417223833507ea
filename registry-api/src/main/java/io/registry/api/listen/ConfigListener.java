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
     *
     * @param now empty if a server has reported that the entry does not exist
     */
    void onChange(Optional<Config> now);

    /** Returns the executor for callbacks, or null for the client's threads. Called by each call that subscribes. */
    default @Nullable Executor executor() {
        return null;
    }
}
