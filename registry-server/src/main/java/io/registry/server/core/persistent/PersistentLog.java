package io.registry.server.core.persistent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
     * @return completes when the command is committed, applied on this member and delivered to the listener
     * @throws io.registry.api.error.RegistryException directly or through the stage: {@code NO_LEADER} without a
     *     quorum, {@code STORAGE} if this member cannot store it, {@code OVERLOADED} if too many proposals are pending,
     *     {@code OVER_LIMIT} if the command or state is too large. Except after {@code OVER_LIMIT}, the command may
     *     still commit
     */
    CompletionStage<@Nullable Void> propose(PersistentCommand command);

    /** Returns whether this member is the leader, as a standalone node is. Thread-safe. */
    boolean leads();

    /** Returns a short description for the startup log line. */
    String describe();

    @Override
    void close();
}
