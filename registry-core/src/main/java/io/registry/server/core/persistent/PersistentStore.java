package io.registry.server.core.persistent;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The state machine of persistent state: a pure function of the state and the command, the same on every node.
 *
 * <p><b>Threading</b>: {@link #apply} on the log's apply thread only; {@link #state} from any thread.
 */
public final class PersistentStore {

    private volatile PersistentState state = PersistentState.EMPTY;
    private volatile long bytes;

    /** What a command did: the result for its caller, and the change for listeners. */
    public record Applied(CommandResult result, PersistentChange change) {}

    /** Returns the state after the last applied command. */
    public PersistentState state() {
        return state;
    }

    /** Returns the estimated heap size of the state without its history, which has its own bound. */
    public long bytes() {
        return bytes;
    }

    /**
     * What a command would do to the present state.
     *
     * @param growth the bytes that it would add, possibly negative
     * @param newEntries how many more configuration entries there would be, possibly negative
     */
    record DryRun(CommandResult result, boolean edits, long growth, int newEntries) {}

    /** From any thread. */
    DryRun dryRun(PersistentCommand command) {
        PersistentState before = state;
        StateEditor editor = new StateEditor(before, true);
        command.applyTo(editor);
        int newEntries =
                editor.state().configuration().size() - before.configuration().size();
        return new DryRun(editor.result(), editor.hasEdited(), editor.growth(), newEntries);
    }

    /** Dry-runs a command and returns the bytes that it would add, possibly negative. From any thread. */
    public long growth(PersistentCommand command) {
        return dryRun(command).growth();
    }

    /** Readers see all edits of the command at once. */
    public Applied apply(PersistentCommand command) {
        StateEditor editor = new StateEditor(state, false);
        PersistentChange change = command.applyTo(editor);
        long size = bytes + editor.growth();
        state = editor.state();
        bytes = size;
        return new Applied(editor.result(), change);
    }

    /**
     * Replaces the state with a snapshot. Call on the apply thread or before it starts.
     *
     * @return one change for each service and configuration entry that differs, and one if drains, zones, rules or checks differ
     */
    public List<PersistentChange> restore(PersistentState other) {
        PersistentState before = state;
        List<PersistentChange> changes = new ArrayList<>();
        if (!before.drains().equals(other.drains())
                || !before.traffic().equals(other.traffic())
                || !before.checks().equals(other.checks())) {
            changes.add(PersistentChange.ELSEWHERE);
        }
        for (ServiceKey key : before.services().keySet()) {
            if (!other.services().containsKey(key)) {
                changes.add(new PersistentChange(key, null, null).asRestored());
            }
        }
        other.services().forEach((key, service) -> {
            if (!service.equals(before.services().get(key))) {
                changes.add(new PersistentChange(key, service, null).asRestored());
            }
        });
        Stream.of(before, other)
                .flatMap(each -> Stream.of(
                        each.configuration(),
                        each.gray().byEntry(),
                        each.losses().marks()))
                .flatMap(byKey -> byKey.keySet().stream())
                .distinct()
                .map(key -> new ConfigChange(before.texts(key), other.texts(key)))
                .filter(change -> !change.before().equals(change.after()))
                .forEach(change -> changes.add(PersistentChange.of(change).asRestored()));
        state = other;
        bytes = other.bytes();
        return changes;
    }
}
