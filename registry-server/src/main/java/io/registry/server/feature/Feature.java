package io.registry.server.feature;

import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The entry class of a package that adds a protocol or an API. Its constructor builds the package's objects from a
 * {@link NodeContext}, and registers their calls with {@code Members}. The node lists its features by hand.
 *
 * <p><b>Threading</b>: {@link #onEvent} and {@link #problems} on the loop; the others one at a time.
 */
public interface Feature {

    /** Adds routes, after those of the features before it in the list. */
    default void routes(Routes routes) {}

    default void meters(Meters meters) {}

    /** Reports what needs an operator's attention now. Called every few seconds; must not block. */
    default void problems(Consumer<Problem> found) {}

    /** Called at the end of the turn that caused the event, after the pushes. Must not block. */
    default void onEvent(RegistryEvent event) {}

    /** Called before the ports open, while the state still loads. See {@code Discovery.isReady}. */
    default void start() throws IOException {}

    /** Called once the state has loaded. Clients are refused until it returns, so any wait must be short and bounded. */
    default void beforeServing() {}

    /** Called once, when the node has begun to serve. Starts the timers that need the loaded state; must not block. */
    default void serving() {}

    /**
     * Called once, in the reverse order of the list: after the clients have moved and before the HTTP port closes. Also
     * called if the node's start failed, even before this feature had started.
     */
    default void stop() throws IOException {}
}
