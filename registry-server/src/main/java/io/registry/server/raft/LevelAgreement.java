package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentStore;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the committed {@link FeatureLevel} at the highest that all members support. Any member may commit it, because the
 * leader may be of a version that does not. Raising it takes the answers of all members. It falls only if a member answers
 * with less, as after a downgrade, and never because one is down.
 *
 * <p><b>Threading</b>: thread-safe; never blocks. Concurrent callers share one attempt.
 */
final class LevelAgreement {

    private static final Logger LOG = LoggerFactory.getLogger(LevelAgreement.class);

    /** At the highest level, the members are asked once in this many checks. */
    private static final int CHECKS_PER_REVIEW = 5;

    private final Group group;
    private final GroupMembership membership;
    private final PersistentStore store;
    private final CatchUp catchUp;
    private final Forwarding forwarding;
    private final Executor threads;
    private final AtomicReference<@Nullable CompletableFuture<String>> running = new AtomicReference<>();
    private final AtomicLong checks = new AtomicLong();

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

    /** Call about once a second. */
    void check() {
        if (committed() < FeatureLevel.SUPPORTED || checks.incrementAndGet() % CHECKS_PER_REVIEW == 0) {
            var unused = review();
        }
    }

    /** Asks the members and commits what follows. Completes when that has ended, in any way. */
    CompletableFuture<@Nullable Void> review() {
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
        int level = FeatureLevel.SUPPORTED;
        boolean allAnswered = true;
        String obstacle = "no member objects";
        for (ClusterMember member : membership.others()) {
            try {
                int supported = group.status(member.raft()).featureLevel();
                if (supported < level) {
                    level = supported;
                    obstacle = "member " + member.http() + " supports only level " + supported;
                }
            } catch (IOException e) {
                allAnswered = false;
                obstacle = "member " + member.http() + " has not confirmed it: " + e.getMessage();
            }
        }
        String found = obstacle;
        int committed = committed();
        // A level above this server's is not its business: the members that know it lower it.
        boolean falls = level < Math.min(committed, FeatureLevel.SUPPORTED);
        if (!falls && !(allAnswered && level > committed)) {
            return CompletableFuture.completedFuture(found);
        }
        LOG.info("committing the feature level that all members support: level={} before={}", level, committed);
        return forwarding
                .propose(CommandCodec.encode(FeatureLevel.commit(level)))
                .thenApply(result -> found);
    }
}
