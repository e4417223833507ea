package io.registry.server.core.command;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.client.ClientData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits for writes made on other members to be replicated to this node.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class PendingReplication {

    private final DistroTimer timer;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final Map<ClientId, List<AwaitedWrite>> waiting = new LinkedHashMap<>();

    private static final class AwaitedWrite {
        final long contentTime;
        final Consumer<Boolean> then;

        @Nullable
        Cancellable timeout;

        AwaitedWrite(long contentTime, Consumer<Boolean> then) {
            this.contentTime = contentTime;
            this.then = then;
        }
    }

    PendingReplication(DistroTimer timer, DistroProtocol<ServiceKey, ClientData> distro) {
        this.timer = timer;
        this.distro = distro;
    }

    /**
     * Waits for a client's write, or a later one.
     *
     * @param contentTime the hybrid time of the write; 0 completes immediately
     * @param then receives true on arrival and false on timeout
     */
    void await(ClientId client, long contentTime, Duration within, Consumer<Boolean> then) {
        if (isKnown(client, contentTime) || within.isZero()) {
            then.accept(isKnown(client, contentTime));
            return;
        }
        AwaitedWrite wait = new AwaitedWrite(contentTime, then);
        waiting.computeIfAbsent(client, key -> new ArrayList<>()).add(wait);
        wait.timeout = timer.after(within, () -> end(client, wait, false));
    }

    /** Call when a client's record changes. */
    void changed(ClientId client) {
        List<AwaitedWrite> waits = waiting.isEmpty() ? null : waiting.get(client);
        if (waits == null) {
            return;
        }
        for (AwaitedWrite wait : List.copyOf(waits)) {
            if (isKnown(client, wait.contentTime)) {
                end(client, wait, true);
            }
        }
    }

    private void end(ClientId client, AwaitedWrite wait, boolean known) {
        List<AwaitedWrite> waits = waiting.get(client);
        if (waits == null || !waits.remove(wait)) {
            return;
        }
        if (waits.isEmpty()) {
            waiting.remove(client);
        }
        if (wait.timeout != null) {
            wait.timeout.cancel();
        }
        wait.then.accept(known);
    }

    private boolean isKnown(ClientId client, long contentTime) {
        DistroRecord<ClientData> known = distro.known(client);
        return contentTime == 0 || (known != null && known.version().contentTime() >= contentTime);
    }
}
