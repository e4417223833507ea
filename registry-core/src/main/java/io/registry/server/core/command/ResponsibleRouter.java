package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.Failures;
import io.registry.server.core.event.Origins;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.InstanceReply;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.PeerCallException;
import io.registry.server.core.member.PeerCommand;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes each command about a heartbeat instance to the member responsible for its address. The receiver executes it
 * even if it disagrees about responsibility, so a command is forwarded at most once. An unreachable member is never
 * reported as "instance not found".
 *
 * <p>After forwarding a write, this node briefly waits for its replication, so that callers read their own writes.
 *
 * <p><b>Threading</b>: listener methods on the loop, the others on any thread.
 */
public final class ResponsibleRouter implements DistroListener<ServiceKey, ClientData> {

    /** How long a forwarded write waits for replication; far above the usual latency. */
    private static final Duration REPLICATION_TIMEOUT = Duration.ofMillis(500);

    private final NodeId self;
    private final RegistryLoop loop;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final HeartbeatOperator heartbeats;
    private final Members members;
    private final Origins origins;
    private final PendingReplication waits;

    /** The local result, or the member to forward to. */
    private record Turn(@Nullable HeartbeatResult result, NodeId node, ClientId client) {}

    public ResponsibleRouter(
            NodeId self,
            RegistryLoop loop,
            DistroProtocol<ServiceKey, ClientData> distro,
            HeartbeatOperator heartbeats,
            Members members,
            Origins origins) {
        this.self = self;
        this.loop = loop;
        this.distro = distro;
        this.heartbeats = heartbeats;
        this.members = members;
        this.origins = origins;
        this.waits = new PendingReplication(loop, distro);
        members.handleAsync(PeerCall.FORWARD, this::runForwarded);
    }

    /** Fails with a {@link RegistryException} if the command is rejected or the responsible member is unreachable. */
    CompletionStage<HeartbeatResult> run(PeerCommand.OfInstance command) {
        Supplier<HeartbeatResult> work = heartbeats.prepare(command);
        return loop.call(() -> {
                    ClientId client = heartbeats.clientOf(command);
                    NodeId node = distro.routeOf(client, command.address());
                    return new Turn(node.equals(self) ? origins.during(command.origin(), work) : null, node, client);
                })
                .thenCompose(turn -> turn.result() == null
                        ? forward(turn.node(), turn.client(), command)
                        : CompletableFuture.completedFuture(turn.result()));
    }

    /** Returns the member that this node considers responsible for {@code ip:port}. */
    public CompletionStage<NodeId> responsibleFor(String address) {
        return loop.call(() -> distro.responsibleFor(address));
    }

    /**
     * Executes a forwarded command. Rejects it while this node catches up after a pause, because the command may be old
     * and the client may have superseded it.
     */
    CompletionStage<InstanceReply> runForwarded(PeerCommand.OfInstance command) {
        Supplier<HeartbeatResult> work = heartbeats.prepare(command);
        return loop.call(() -> {
            if (distro.isBehind()) {
                throw new RegistryException(
                        ErrorCode.UNREACHABLE, "node " + self + " is catching up with the other members after a pause");
            }
            ClientId client = heartbeats.clientOf(command);
            HeartbeatResult result = origins.during(command.origin(), work);
            DistroRecord<ClientData> known = distro.known(client);
            return new InstanceReply(
                    known == null ? 0 : known.version().contentTime(),
                    known == null ? 0 : known.version().renewedTime(),
                    result.code(),
                    result.intervalMillis(),
                    result.light());
        });
    }

    private CompletionStage<HeartbeatResult> forward(NodeId node, ClientId client, PeerCommand.OfInstance command) {
        return members.ask(node, PeerCall.FORWARD, command.through(self))
                .exceptionally(failure -> {
                    throw forClient(node, Failures.cause(failure));
                })
                .thenCompose(reply -> replicated(client, command, reply))
                .thenApply(reply -> new HeartbeatResult(reply.code(), reply.intervalMillis(), reply.light()));
    }

    private static RegistryException forClient(NodeId node, Throwable cause) {
        if (cause instanceof RegistryException refusal) {
            return refusal;
        }
        if (cause instanceof DecodeException) {
            return new RegistryException(
                    ErrorCode.UNREACHABLE, "reply of the responsible node " + node + ": " + cause.getMessage());
        }
        boolean done = PeerCallException.isUnanswered(cause);
        return new RegistryException(
                ErrorCode.UNREACHABLE,
                "the responsible node " + node + (done ? " has not answered" : " could not be asked") + ": "
                        + cause.getMessage());
    }

    /** Waits until the command's write is replicated to this node. Heartbeats do not wait. */
    private CompletionStage<InstanceReply> replicated(
            ClientId client, PeerCommand.OfInstance command, InstanceReply reply) {
        if (command instanceof PeerCommand.Heartbeat) {
            return CompletableFuture.completedFuture(reply);
        }
        CompletableFuture<@Nullable Void> replicated = new CompletableFuture<>();
        loop.post(() ->
                waits.await(client, reply.contentTime(), REPLICATION_TIMEOUT, isKnown -> replicated.complete(null)));
        return replicated.thenApply(ignored -> reply);
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {
        waits.changed(change.client());
    }
}
