package io.registry.server.cluster;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.core.event.Failures;
import io.registry.server.core.event.RegistryLoop;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that all members support a feature before its commands enter the Raft log, because an older member halts at an
 * unknown entry. A member that is down counts with its last answer.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
public final class MemberSupport {

    private static final Logger LOG = LoggerFactory.getLogger(MemberSupport.class);

    /** Long, because an older member logs a warning for each probe. */
    private static final Duration PERIOD = Duration.ofMinutes(1);

    private final String feature;
    private final PeerCommand probe;
    private final BooleanSupplier inUse;
    private final Membership membership;
    private final PeerCalls peers;
    private final Set<NodeId> confirmed = ConcurrentHashMap.newKeySet();

    /**
     * Creates the check.
     *
     * @param feature its name in error messages
     * @param probe a command that older members reject
     * @param inUse whether the feature's commands have already been committed, which makes the check pointless
     */
    public MemberSupport(
            String feature, PeerCommand probe, BooleanSupplier inUse, Membership membership, PeerCalls peers) {
        this.feature = feature;
        this.probe = probe;
        this.inUse = inUse;
        this.membership = membership;
        this.peers = peers;
    }

    /** Collects confirmations in advance, so that the feature can be used for the first time during an outage. */
    public void start(RegistryLoop loop) {
        loop.post(() -> askUnconfirmed(loop));
    }

    private void askUnconfirmed(RegistryLoop loop) {
        var unusedTimer = loop.after(PERIOD, () -> askUnconfirmed(loop));
        List<ClusterMember> others = membership.others();
        confirmed.retainAll(others.stream().map(ClusterMember::id).toList());
        for (ClusterMember member : others) {
            if (!confirmed.contains(member.id())) {
                var unused = ask(member).exceptionally(failure -> {
                    LOG.debug("probe failed, will retry: cause={}", failure.getMessage());
                    return null;
                });
            }
        }
    }

    /** Completes when all members confirm support; fails with {@code UNREACHABLE} if one does not. */
    public CompletableFuture<@Nullable Void> all() {
        CompletableFuture<@Nullable Void> all = CompletableFuture.completedFuture(null);
        if (inUse.getAsBoolean()) {
            return all;
        }
        // Confirmed members too: one may have been downgraded.
        for (ClusterMember member : membership.others()) {
            all = all.thenCombine(ask(member), (known, also) -> null);
        }
        return all;
    }

    private CompletableFuture<@Nullable Void> ask(ClusterMember member) {
        return peers.ask(member.id(), PeerCommandCodec.encode(probe), PeerCalls.DEADLINE)
                .handle((answer, failure) -> {
                    if (failure == null) {
                        PeerCommandCodec.successfulReply(answer);
                        confirmed.add(member.id());
                        return null;
                    }
                    Throwable cause = Failures.cause(failure);
                    if (cause instanceof PeerCallException call && call.reason() == PeerCallException.Reason.REFUSED) {
                        confirmed.remove(member.id());
                    }
                    if (!confirmed.contains(member.id())) {
                        throw new RegistryException(
                                ErrorCode.UNREACHABLE,
                                "member " + member.http() + " has not confirmed that it supports " + feature
                                        + " (expected: all members, of this version): " + cause.getMessage());
                    }
                    return null;
                });
    }
}
