package io.registry.server.core.persistent;

/**
 * A change of persistent state, stored as one Raft log entry. Commands are deterministic and idempotent: they use no
 * clock, randomness or data outside the state.
 *
 * <p>To add a command, declare its record in the interface of its subject, its message in {@code persistent.proto}, and its
 * {@link CommandKind} in the subject's storage class, such as {@link TrafficStorage}. Tests then require a golden sample.
 * Members halt at an unknown command, so a new one overrides {@link #featureLevel} with a level that no release has.
 */
public sealed interface PersistentCommand
        permits AccountCommand, AdminCommand, CheckCommand, ConfigCommand, LossCommand, NamingCommand, TrafficCommand {

    /** Edits the state and returns the change for listeners. Has no other effect, because dry runs also call it. */
    PersistentChange applyTo(StateEditor editor);

    /**
     * Returns whether {@link BoundedLog} skips its dry run: for the few small commands that operators need even when
     * the state is full, and for frequent commands that cannot grow it.
     */
    default boolean ignoresSizeLimit() {
        return false;
    }

    /** Returns whether {@link BoundedLog} proposes its barrier in place of this command if that would change nothing. */
    default boolean isSkippedWithoutEffect() {
        return featureLevel() > FeatureLevel.BASELINE;
    }

    /** Returns the {@link FeatureLevel} that members need to apply this command with its values. */
    default int featureLevel() {
        return FeatureLevel.BASELINE;
    }
}
