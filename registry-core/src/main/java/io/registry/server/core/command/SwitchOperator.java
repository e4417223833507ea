package io.registry.server.core.command;

import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.Switches;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sets switches, on this node or for all.
 *
 * <p><b>Threading</b>: from any thread.
 */
public final class SwitchOperator {

    private final PersistentLog log;
    private final Switches switches;

    public SwitchOperator(PersistentLog log, Switches switches) {
        this.log = log;
        this.switches = switches;
    }

    /**
     * Sets a switch to a validated value.
     *
     * @param hereOnly true for this node only, until it restarts; false for all members, which clears the local value
     */
    public CompletionStage<@Nullable Void> set(String entry, String value, boolean hereOnly) {
        if (hereOnly) {
            switches.setLocal(entry, value);
            return CompletableFuture.completedFuture(null);
        }
        return log.propose(new AdminCommand.SetSwitch(entry, value)).thenApply(change -> {
            switches.clearLocal(entry);
            return null;
        });
    }
}
