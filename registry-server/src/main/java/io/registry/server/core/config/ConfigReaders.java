package io.registry.server.core.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.cluster.ClusterMember;
import io.registry.server.cluster.Membership;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.cluster.PeerCommand;
import io.registry.server.cluster.PeerCommandCodec;
import io.registry.server.core.event.Failures;
import io.registry.server.core.persistent.PersistentStore;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all members support configuration commands before the first one is written. An older member would halt at
 * the unknown Raft log entry.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
public final class ConfigReaders {

    private final PersistentStore store;
    private final Membership membership;
    private final PeerCalls peers;

    public ConfigReaders(PersistentStore store, Membership membership, PeerCalls peers) {
        this.store = store;
        this.membership = membership;
        this.peers = peers;
    }

    /** Completes when all members confirm support; fails with {@code UNREACHABLE} if one does not. */
    public CompletableFuture<@Nullable Void> all() {
        CompletableFuture<@Nullable Void> all = CompletableFuture.completedFuture(null);
        if (!store.state().configuration().isEmpty()) {
            return all;
        }
        for (ClusterMember member : membership.others()) {
            all = all.thenCombine(can(member), (known, also) -> null);
        }
        return all;
    }

    private CompletableFuture<@Nullable Void> can(ClusterMember member) {
        return peers.ask(member.id(), PeerCommandCodec.encode(new PeerCommand.ReadsConfig()), PeerCalls.DEADLINE)
                .handle((answer, failure) -> {
                    if (failure != null) {
                        throw new RegistryException(
                                ErrorCode.UNREACHABLE,
                                "the first entry of the configuration has to wait: member " + member.http()
                                        + " has not confirmed that it supports configuration (expected: all members, of this version): "
                                        + Failures.cause(failure).getMessage());
                    }
                    PeerCommandCodec.successfulReply(answer);
                    return null;
                });
    }
}
