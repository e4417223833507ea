package io.registry.server.cluster.peer;

import io.registry.api.model.ServiceKey;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.Jitter;
import io.registry.server.core.client.ClientData;
import io.registry.server.net.RateLimitedLog;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * What every stream of the port uses.
 *
 * @param lines where streams begin and end
 * @param codec writes what this node says
 * @param incarnations those that peers have proved
 * @param names looks up host names, and may block for that
 * @param clock nanoseconds that never go back
 * @param unsendable told of each message to a peer that cannot be sent, whoever would have taken it
 * @param log lets lines through that others could make many of
 */
record PortContext(
        PeerConfig config,
        LinkPort lines,
        DistroCodec codec,
        Incarnations incarnations,
        Executor names,
        Jitter jitter,
        LongSupplier clock,
        BiConsumer<NodeId, DistroMessage<ServiceKey, ClientData>> unsendable,
        RateLimitedLog log) {

    PeerThread thread() {
        return lines.thread();
    }

    long nanos() {
        return clock.getAsLong();
    }
}
