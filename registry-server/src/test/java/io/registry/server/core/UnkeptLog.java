package io.registry.server.core;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Staleness;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log for tests that are about other things: each command is applied at once and not stored, unless the log is set to
 * fail.
 */
public record UnkeptLog(
        RegistryLoop loop, PersistentStore store, Consumer<PersistentChange> listener, BooleanSupplier inOrder)
        implements PersistentLog {

    @Override
    public CompletableFuture<@Nullable Void> start() {
        return CompletableFuture.completedFuture(null);
    }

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

    @Override
    public <T extends @Nullable Object> CompletionStage<T> whenCurrent(Supplier<CompletionStage<T>> step) {
        return step.get();
    }

    @Override
    public Staleness staleness() {
        return Staleness.NONE;
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.SUPPORTED;
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public String describe() {
        return "not kept";
    }

    @Override
    public void close() {}
}
