package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.storage.LogMark;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the {@link FeatureLevel} of a cluster or standalone node: once if the log has none, and then only when the operator
 * finalizes an upgrade. The replicated state decides whether a cluster is new, so callers must have caught up.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
final class ClusterLevel {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterLevel.class);

    private final @Nullable Group group;
    private final GroupMembership membership;
    private final PersistentStore store;
    private final LogMark mark;
    private final Function<byte[], CompletionStage<CommandResult>> log;
    private final Executor threads;

    /** {@code group} is null for a standalone node. */
    ClusterLevel(
            @Nullable Group group,
            GroupMembership membership,
            PersistentStore store,
            LogMark mark,
            Function<byte[], CompletionStage<CommandResult>> log,
            Executor threads) {
        this.group = group;
        this.membership = membership;
        this.store = store;
        this.mark = mark;
        this.log = log;
        this.threads = threads;
    }

    int committed() {
        return FeatureLevel.of(store.state());
    }

    /** No command may precede the level, because a new cluster would then pass for an upgraded one. */
    boolean allows(int level) {
        return isStored() && level <= committed();
    }

    /** Until its level is stored, the mark tells which release has written a standalone node's log. */
    boolean allowsMark() {
        return group != null || isStored();
    }

    private boolean isStored() {
        return FeatureLevel.isStored(store.state());
    }

    /** Commits the first level, unless the log has one. */
    CompletionStage<@Nullable Void> initialize() {
        return isStored()
                ? done()
                : done().thenApplyAsync(start -> initial(), threads)
                        .thenCompose(level -> isStored() ? done() : commit(level));
    }

    private int initial() {
        boolean isNew = store.state().isBlank();
        if (group == null) {
            // Of the two releases of 1.0.0, only the later marks its log.
            boolean marked = mark.reached().orElse(LogMark.EMPTY) != LogMark.EMPTY;
            return isNew ? FeatureLevel.SUPPORTED : marked ? FeatureLevel.TRAFFIC : FeatureLevel.CONDITIONAL_REMOVAL;
        }
        // A cluster with data and without a level comes from 0.1.
        int level = isNew ? FeatureLevel.SUPPORTED : FeatureLevel.CONFIGURATION;
        for (ClusterMember member : membership.others()) {
            int supported = group.tryStatus(member)
                    .map(RaftPortMessages.Status::featureLevel)
                    .orElse(level);
            level = Math.min(level, supported);
        }
        return Math.max(level, committed());
    }

    /** Fails with {@code NOT_READY} if the cluster is below a level. */
    CompletionStage<@Nullable Void> require(int level) {
        return initialize().thenRun(() -> {
            if (committed() < level) {
                throw new RegistryException(
                        ErrorCode.NOT_READY,
                        "this change needs feature level " + level + ", and the cluster has level " + committed()
                                + " (expected: a finalized upgrade; upgrade all members, then run"
                                + " 'registry upgrade finalize')");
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
                    throw GroupChanges.illegal("member " + member.http() + " supports feature level " + supported
                            + ", and this one " + FeatureLevel.SUPPORTED + " (expected: all members upgraded)");
                }
            } catch (IOException e) {
                throw GroupChanges.illegal("member " + member.http() + " does not answer: " + e.getMessage()
                        + " (expected: all members running; start it, or remove it)");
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
