package io.registry.server.storage;

import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.ClusterSwitches;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;

/**
 * What a cluster remembers of its latest restore. A restore commits it before its first change and after its last one, so
 * every member can tell an unfinished restore from data in use, also after a restart.
 *
 * @param checksum that of the file; empty if the cluster has never begun a restore
 * @param awaited whether the cluster serves no client until the restore has finished
 * @param millis when the restore began or, once it is {@code finished}, when it ended; in epoch milliseconds
 */
public record RestoreMark(String checksum, boolean awaited, boolean finished, long millis) {

    private static final RestoreMark NONE = new RestoreMark("", false, false, 0);

    public static RestoreMark of(PersistentState state) {
        String stored = state.switches().get(ClusterSwitches.LAST_RESTORE);
        if (stored == null) {
            return NONE;
        }
        String[] parts = stored.split(" ", -1);
        return new RestoreMark(
                parts[0], Boolean.parseBoolean(parts[1]), Boolean.parseBoolean(parts[2]), Long.parseLong(parts[3]));
    }

    /** Returns whether a cluster has neither data of its own nor a whole backup. */
    public static boolean lacksData(PersistentState state) {
        RestoreMark mark = of(state);
        return mark.equals(NONE) ? !RestoreComparison.hasData(state) : mark.holdsBackClients();
    }

    /** Returns when the restore finished, in epoch milliseconds; 0 if none has. */
    public long finishedMillis() {
        return finished ? millis : 0;
    }

    boolean holdsBackClients() {
        return awaited && !finished;
    }

    PersistentCommand commit() {
        return new AdminCommand.SetSwitch(
                ClusterSwitches.LAST_RESTORE, checksum + " " + awaited + " " + finished + " " + millis);
    }
}
