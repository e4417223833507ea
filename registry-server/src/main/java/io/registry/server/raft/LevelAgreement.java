package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.cluster.ClusterMember;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentStore;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the committed {@link FeatureLevel} to the highest that all members support. Any member may do so, because the
 * leader may be of a version that does not. Once a level is committed, nobody is asked about it again.
 *
 * <p><b>Threading</b>: thread-safe; never blocks. Concurrent callers share one attempt.
 */
final class LevelAgreement {

    private static final Logger LOG = LoggerFactory.getLogger(LevelAgreement.class);

    private final Group group;
    private final GroupMembership membership;
    private final PersistentStore store;
    private final CatchUp catchUp;
    private final Forwarding forwarding;
    private final Executor threads;
    private final AtomicReference<@Nullable CompletableFuture<String>> running = new AtomicReference<>();

    LevelAgreement(
            Group group,
            GroupMembership membership,
            PersistentStore store,
            CatchUp catchUp,
            Forwarding forwarding,
            Executor threads) {
        this.group = group;
        this.membership = membership;
        this.store = store;
        this.catchUp = catchUp;
        this.forwarding = forwarding;
        this.threads = threads;
    }

    int committed() {
        return FeatureLevel.of(store.state());
    }

    /** Makes an attempt if this server supports more than is committed. Completes when it has ended, in any way. */
    CompletableFuture<@Nullable Void> raise() {
        if (committed() >= FeatureLevel.SUPPORTED) {
            return CompletableFuture.completedFuture(null);
        }
        return attempt().handle((obstacle, failure) -> {
            LOG.debug("feature level: committed={} obstacle={}", committed(), obstacle, failure);
            return null;
        });
    }

    /** Completes once a level is committed. Fails with {@code NOT_READY} if a member does not confirm it. */
    CompletableFuture<@Nullable Void> require(int level) {
        return attempt().thenAccept(obstacle -> {
            if (committed() < level) {
                throw new RegistryException(
                        ErrorCode.NOT_READY,
                        "this change needs feature level " + level + ", and " + obstacle
                                + " (expected: all members running and upgraded, once)");
            }
        });
    }

    /** Completes with what keeps the level from being higher. */
    private CompletableFuture<String> attempt() {
        CompletableFuture<String> mine = new CompletableFuture<>();
        CompletableFuture<String> other = running.compareAndExchange(null, mine);
        if (other != null) {
            return other;
        }
        var unused = catchUp.current()
                .thenComposeAsync(current -> agree(), threads)
                .whenComplete((obstacle, failure) -> {
                    running.set(null);
                    if (failure == null) {
                        mine.complete(obstacle);
                    } else {
                        mine.completeExceptionally(Refusal.of(failure));
                    }
                });
        return mine;
    }

    private CompletableFuture<String> agree() {
        int committed = committed();
        int level = FeatureLevel.SUPPORTED;
        String obstacle = "no member objects";
        for (ClusterMember member : membership.others()) {
            if (level <= committed) {
                break;
            }
            try {
                int supported = group.status(member.raft()).featureLevel();
                if (supported < level) {
                    level = supported;
                    obstacle = "member " + member.http() + " supports only level " + supported;
                }
            } catch (IOException e) {
                return CompletableFuture.completedFuture(
                        "member " + member.http() + " has not confirmed it: " + e.getMessage());
            }
        }
        String found = obstacle;
        // Read again: another member may have committed more meanwhile. If that is lowered, the next attempt mends it.
        if (level <= committed()) {
            return CompletableFuture.completedFuture(found);
        }
        LOG.info("all members support feature level {}, committing it", level);
        return forwarding
                .propose(CommandCodec.encode(FeatureLevel.commit(level)))
                .thenApply(result -> found);
    }
}
