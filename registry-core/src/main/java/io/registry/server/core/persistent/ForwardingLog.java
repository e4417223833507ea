package io.registry.server.core.persistent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes everything but proposals on to another log. */
public abstract class ForwardingLog implements PersistentLog {

    protected final PersistentLog log;

    protected ForwardingLog(PersistentLog log) {
        this.log = log;
    }

    @Override
    public void checkRoom(PersistentCommand command) {
        log.checkRoom(command);
    }

    @Override
    public CompletionStage<@Nullable Void> catchUp() {
        return log.catchUp();
    }

    @Override
    public <T extends @Nullable Object> CompletionStage<T> whenCurrent(Supplier<CompletionStage<T>> step) {
        return log.whenCurrent(step);
    }

    @Override
    public Staleness staleness() {
        return log.staleness();
    }

    @Override
    public int featureLevel() {
        return log.featureLevel();
    }

    @Override
    public CompletableFuture<@Nullable Void> start() {
        return log.start();
    }

    @Override
    public long stateBytesMax() {
        return log.stateBytesMax();
    }

    @Override
    public long historyBytesMax() {
        return log.historyBytesMax();
    }

    @Override
    public boolean leads() {
        return log.leads();
    }

    @Override
    public String describe() {
        return log.describe();
    }

    @Override
    public void close() {
        log.close();
    }
}
