package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.model.Fault;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.raft.port.RaftPortMessages;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the {@link FeatureLevel} of a cluster or standalone node: once if the log is below the baseline, and then only
 * when the operator finalizes an upgrade. The replicated state decides whether a cluster is new, so callers must have
 * caught up.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
final class ClusterLevel {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterLevel.class);

    private final @Nullable Group group;
    private final GroupMembership membership;
    private final PersistentStore store;
    private final Function<byte[], CompletionStage<CommandResult>> log;
    private final Executor threads;

    /** {@code group} is null for a standalone node. */
    ClusterLevel(
            @Nullable Group group,
            GroupMembership membership,
            PersistentStore store,
            Function<byte[], CompletionStage<CommandResult>> log,
            Executor threads) {
        this.group = group;
        this.membership = membership;
        this.store = store;
        this.log = log;
        this.threads = threads;
    }

    int committed() {
        return FeatureLevel.of(store.state());
    }

    /** No command may precede the first level, because a new cluster would then pass for an upgraded one. */
    boolean allows(int level) {
        return level <= committed();
    }

    /** Commits the first level, unless the log is at the baseline. Fails with {@code ILLEGAL_STATE} if a member is below that. */
    CompletionStage<@Nullable Void> initialize() {
        return allows(FeatureLevel.BASELINE)
                ? done()
                : done().thenApplyAsync(start -> initial(), threads)
                        .thenCompose(level -> allows(FeatureLevel.BASELINE) ? done() : commit(level));
    }

    /** A member that does not answer holds nothing up: if it cannot read the level, it halts until it is upgraded. */
    private int initial() {
        PersistentState state = store.state();
        int level = state.isBlank() && !FeatureLevel.isStored(state) ? FeatureLevel.SUPPORTED : FeatureLevel.BASELINE;
        if (group == null) {
            return level;
        }
        for (ClusterMember member : membership.others()) {
            int supported = group.tryStatus(member)
                    .map(RaftPortMessages.Status::featureLevel)
                    .orElse(level);
            if (supported < FeatureLevel.BASELINE) {
                throw Fault.MEMBER_OLD.error(
                        "member " + member.http() + " supports feature level " + supported + " (expected: at least "
                                + FeatureLevel.BASELINE + "; upgrade all members to 2.0.0 first)",
                        member.http());
            }
            level = Math.min(level, supported);
        }
        return level;
    }

    /** Fails with {@code NOT_READY} if the cluster is below a level. */
    CompletionStage<@Nullable Void> require(int level) {
        return initialize().thenRun(() -> {
            if (committed() < level) {
                throw Fault.NOT_FINALIZED.as(
                        ErrorCode.NOT_READY, FeatureLevel.lacking("this change", level, committed()));
            }
        });
    }

    /** Commits this server's level. Fails with {@code ILLEGAL_STATE} unless all members answer with the same. */
    CompletionStage<@Nullable Void> finalizeUpgrade() {
        return done().thenRunAsync(this::checkMembers, threads)
                .thenCompose(checked -> allows(FeatureLevel.SUPPORTED) ? done() : commit(FeatureLevel.SUPPORTED));
    }

    private void checkMembers() {
        if (group == null) {
            return;
        }
        for (ClusterMember member : membership.others()) {
            try {
                int supported = group.status(member.raft()).featureLevel();
                if (supported != FeatureLevel.SUPPORTED) {
                    throw Fault.VERSIONS_DIFFER.error(
                            "member " + member.http() + " supports feature level " + supported + ", and this one "
                                    + FeatureLevel.SUPPORTED + " (expected: all members upgraded)",
                            member.http());
                }
            } catch (IOException e) {
                throw Fault.MEMBER_DOWN.error(
                        "member " + member.http() + " does not answer: " + e.getMessage()
                                + " (expected: all members running; start it, or remove it)",
                        member.http());
            }
        }
    }

    private CompletionStage<@Nullable Void> commit(int level) {
        return log.apply(CommandCodec.encode(FeatureLevel.commit(level)))
                .thenRun(() -> LOG.info("feature level committed: level={}", level));
    }

    /** A step that follows this fails its stage, instead of throwing, if the pool rejects it. */
    private static CompletionStage<@Nullable Void> done() {
        return CompletableFuture.completedStage(null);
    }
}
