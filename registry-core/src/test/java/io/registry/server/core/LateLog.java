package io.registry.server.core;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A log that lets tests decide when each command is committed, and what its caller receives before that. */
public final class LateLog implements FakeLog {

    /** What becomes of a command that is proposed. */
    public enum Manner {
        /** It is committed at once. */
        AT_ONCE,
        /** Its caller waits until it is committed. */
        WAITING,
        /** Its caller learns that there is no leader; it may still be committed. */
        REFUSED
    }

    private final PersistentStore store;
    private final List<Proposed> waiting = new ArrayList<>();
    private Manner manner = Manner.AT_ONCE;
    private int level = FeatureLevel.SUPPORTED;

    private record Proposed(PersistentCommand command, CompletableFuture<CommandResult> answer) {}

    /** Makes a log that commits at once. */
    public LateLog(PersistentStore store) {
        this.store = store;
    }

    /** Sets the outcome of all further proposals. */
    public void become(Manner next) {
        manner = next;
    }

    public void level(int committed) {
        level = committed;
    }

    @Override
    public int featureLevel() {
        return level;
    }

    /** Returns the commands that are not committed yet, in the order of the proposals. */
    public List<PersistentCommand> waiting() {
        return waiting.stream().map(Proposed::command).toList();
    }

    /** Commits one of those that are not committed yet, by its number from 0 in the order of the proposals. */
    public void commit(int number) {
        commit(waiting.remove(number));
    }

    private void commit(Proposed proposed) {
        proposed.answer().complete(store.apply(proposed.command()).result());
    }

    @Override
    public CompletionStage<CommandResult> propose(PersistentCommand command) {
        Proposed proposed = new Proposed(command, new CompletableFuture<>());
        switch (manner) {
            case AT_ONCE -> commit(proposed);
            case WAITING -> waiting.add(proposed);
            case REFUSED -> {
                waiting.add(proposed);
                proposed.answer().completeExceptionally(new RegistryException(ErrorCode.NO_LEADER, "out of order"));
            }
        }
        return proposed.answer();
    }
}
