package io.registry.api.listen;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Receives a service's changes. Keep a reference: unsubscribing requires the same object.
 *
 * <p><b>Threading</b>: calls for one subscription are sequential. They run on {@link #executor()}, or on one thread
 * shared by all listeners in the process. Blocking that thread delays the other listeners that use it; a
 * listener with an executor, even a direct one, delays only itself. Exceptions are logged and do
 * not affect them.
 */
@FunctionalInterface
public interface ServiceListener {

    /**
     * Called with the first non-empty list and with every later change. Changes that arrive during a call may be
     * coalesced.
     */
    void onChange(ServiceChange change);

    /** Returns the executor for callbacks, or null for the shared thread. Called by each call that subscribes. */
    default @Nullable Executor executor() {
        return null;
    }
}
