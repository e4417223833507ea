package io.registry.server.core;

import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.Staleness;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The base of fake Raft logs: a leader that is always up to date. */
public interface FakeLog extends PersistentLog {

    @Override
    default CompletableFuture<@Nullable Void> start() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    default <T extends @Nullable Object> CompletionStage<T> whenCurrent(Supplier<CompletionStage<T>> step) {
        return step.get();
    }

    @Override
    default Staleness staleness() {
        return Staleness.NONE;
    }

    @Override
    default int featureLevel() {
        return FeatureLevel.SUPPORTED;
    }

    @Override
    default boolean leads() {
        return true;
    }

    @Override
    default String describe() {
        return "fake";
    }

    @Override
    default void close() {}
}
