package io.registry.api.listen;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Receives events for the services that match a pattern. Keep a reference: cancelling requires the same object.
 *
 * <p><b>Threading</b>: as {@link ServiceListener}. Events arrive in order. A watcher that is more than 10,000 events
 * behind skips those that cancel out.
 */
@FunctionalInterface
public interface FuzzyWatcher {

    /** Called when a matching service appears or disappears. */
    void onEvent(FuzzyWatchEvent event);

    /** Returns the executor for callbacks, or null for the shared thread. Called once per watch. */
    default @Nullable Executor executor() {
        return null;
    }
}
