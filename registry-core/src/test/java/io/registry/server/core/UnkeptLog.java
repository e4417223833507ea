package io.registry.server.core;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A log for tests that are about other things: each command is applied at once and not stored, unless the log is set to
 * fail.
 */
public record UnkeptLog(
        RegistryLoop loop, PersistentStore store, Consumer<PersistentChange> listener, BooleanSupplier inOrder)
        implements FakeLog {

    @Override
    public CompletionStage<CommandResult> propose(PersistentCommand command) {
        if (!inOrder.getAsBoolean()) {
            return CompletableFuture.failedFuture(new RegistryException(ErrorCode.NO_LEADER, "out of order"));
        }
        return loop.call(() -> {
            PersistentStore.Applied applied = store.apply(command);
            listener.accept(applied.change());
            return applied.result();
        });
    }
}
