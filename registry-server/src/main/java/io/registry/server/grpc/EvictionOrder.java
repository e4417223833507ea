package io.registry.server.grpc;

import java.util.Comparator;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the connections to close when one kind of memory is full, one at a time.
 *
 * <p><b>Threading</b>: any thread.
 */
final class EvictionOrder {

    private final ConnectionManager manager;
    private final ToLongFunction<Connection> heldBytes;
    private final AtomicReference<@Nullable Connection> previous = new AtomicReference<>();

    EvictionOrder(ConnectionManager manager, ToLongFunction<Connection> heldBytes) {
        this.manager = manager;
        this.heldBytes = heldBytes;
    }

    /** Returns the connection that holds the most, or null if the previous one has yet to release its bytes. */
    @Nullable
    Connection next() {
        Connection last = previous.get();
        if (last != null && heldBytes.applyAsLong(last) > 0) {
            return null;
        }
        Connection most =
                manager.all().stream().max(Comparator.comparingLong(heldBytes)).orElse(null);
        return previous.compareAndSet(last, most) ? most : null;
    }
}
