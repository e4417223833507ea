package io.registry.server.core.balance;

import io.registry.server.core.client.ClientManager;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberLoad;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.PeerCallException;
import io.registry.server.core.member.PeerCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the load of all members.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class MemberLoads {

    private final Members members;
    private final ClientManager clients;
    private final BooleanSupplier serving;
    private final DoubleSupplier systemLoad;
    private final DoubleSupplier cpu;

    /**
     * One member's reply.
     *
     * @param load null if the call failed
     * @param problem why the call failed; otherwise empty
     * @param late whether the call was sent, but not answered
     */
    public record Report(ClusterMember member, @Nullable MemberLoad load, String problem, boolean late) {

        boolean isServing() {
            return load != null && load.serving();
        }

        /** Returns 0 if the load is unknown. */
        public int clients() {
            return load == null ? 0 : load.clients();
        }
    }

    /** The suppliers provide the components of this node's {@link MemberLoad}. */
    public MemberLoads(
            Members members,
            ClientManager clients,
            BooleanSupplier serving,
            DoubleSupplier systemLoad,
            DoubleSupplier cpu) {
        this.members = members;
        this.clients = clients;
        this.serving = serving;
        this.systemLoad = systemLoad;
        this.cpu = cpu;
        members.handleAsync(PeerCall.LOAD, query -> CompletableFuture.completedFuture(here()));
    }

    public MemberLoad here() {
        return new MemberLoad(
                serving.getAsBoolean(), clients.connections().size(), systemLoad.getAsDouble(), cpu.getAsDouble());
    }

    /**
     * Queries all members in parallel.
     *
     * @return all members, including this one, ordered by id; never fails
     */
    public CompletableFuture<List<Report>> everywhere(Duration within) {
        return members.askAll(PeerCall.LOAD, new PeerCommand.Load(), within)
                .thenApply(results -> results.stream()
                        .map(result -> new Report(
                                result.member(),
                                result.value(),
                                result.problem(),
                                PeerCallException.isUnanswered(result.failure())))
                        .toList());
    }
}
