package io.registry.server.core.persistent;

import io.registry.api.error.RegistryException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The port to the Raft log, which orders and stores all changes of persistent state.
 *
 * <p>An implementation applies committed commands to its {@link PersistentStore} in log order, one at a time, and then
 * notifies its listener on the event loop. It never loses an acknowledged command.
 */
public interface PersistentLog extends AutoCloseable {

    /**
     * Opens the log without blocking.
     *
     * @return completes when this member can serve reads and the listener has received the loaded state; fails with
     *     advice for the operator if the log cannot be opened
     */
    CompletableFuture<@Nullable Void> start();

    /**
     * Proposes a command without blocking.
     *
     * @return the state machine's result, once the command is committed, applied on this member and delivered to the
     *     listener
     * @throws RegistryException directly or through the stage: {@code NO_LEADER} without a
     *     quorum, {@code STORAGE} if this member cannot store it, {@code OVERLOADED} if too many proposals are pending,
     *     {@code OVER_LIMIT} if the command or state is too large, {@code NOT_READY} if the cluster is below its
     *     {@link FeatureLevel}. Except after the last two, the command may still commit
     */
    CompletionStage<CommandResult> propose(PersistentCommand command);

    /** Answers a command, with or without proposing it. */
    @FunctionalInterface
    interface Decision {
        CompletionStage<CommandResult> make(Supplier<CompletionStage<CommandResult>> proposal);
    }

    /** Decides on a command after its caller's earlier changes of the same entries, and before the later ones. */
    default CompletionStage<CommandResult> inOrder(PersistentCommand command, Decision decision) {
        return decision.make(() -> propose(command));
    }

    /** Throws {@code OVER_LIMIT} if {@link #propose} would find no room for a command in the state. */
    default void checkRoom(PersistentCommand command) {}

    /** Takes note of a write that was refused before it could be proposed. */
    default void refused(RegistryException refusal) {}

    /**
     * Runs a step once this member shows everything that was committed before the call. A write that is refused, skipped
     * or shaped by what this member knows must run as such a step: otherwise it would miss a write that another member
     * has just acknowledged. A standalone node runs the step at once; a member runs all steps on one thread, so they
     * must not block.
     *
     * @return the step's result; fails with {@code NO_LEADER}, without running the step, if no leader confirms in time
     */
    <T extends @Nullable Object> CompletionStage<T> whenCurrent(Supplier<CompletionStage<T>> step);

    /** Completes once this member shows everything that was committed before the call; see {@link #whenCurrent}. */
    default CompletionStage<@Nullable Void> catchUp() {
        return this.<@Nullable Void>whenCurrent(() -> CompletableFuture.completedFuture(null));
    }

    /** Returns how old the state that readers see may be. Thread-safe. */
    Staleness staleness();

    /** Returns the {@link FeatureLevel} that the cluster has committed, as far as this member knows. Thread-safe. */
    int featureLevel();

    /** Returns the size in memory beyond which the state may not grow. */
    default long stateBytesMax() {
        return Long.MAX_VALUE;
    }

    /** Returns how large a {@code ConfigHistory} the disks can store, as far as this member knows. Thread-safe. */
    default long historyBytesMax() {
        return Long.MAX_VALUE;
    }

    /** Returns whether this member is the leader, as a standalone node is. Thread-safe. */
    boolean leads();

    /** Returns a short description for the startup log line. */
    String describe();

    @Override
    void close();
}
