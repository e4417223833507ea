package io.registry.server.sim;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.FakeLog;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.Staleness;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A Raft log without a leader. Distro replication must work without it. */
final class NoLog implements FakeLog {

    @Override
    public CompletionStage<CommandResult> propose(PersistentCommand command) {
        return CompletableFuture.failedFuture(new RegistryException(ErrorCode.NO_LEADER, "nobody leads"));
    }

    @Override
    public <T extends @Nullable Object> CompletionStage<T> whenCurrent(Supplier<CompletionStage<T>> step) {
        return CompletableFuture.failedFuture(new RegistryException(ErrorCode.NO_LEADER, "nobody leads"));
    }

    @Override
    public Staleness staleness() {
        return new Staleness(Duration.ofHours(1), Staleness.State.UNCONFIRMED);
    }

    @Override
    public boolean leads() {
        return false;
    }
}
