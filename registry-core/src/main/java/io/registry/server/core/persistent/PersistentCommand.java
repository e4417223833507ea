package io.registry.server.core.persistent;

/**
 * A change of persistent state, stored as one Raft log entry. Commands are deterministic and idempotent: they use no
 * clock, randomness or data outside the state.
 *
 * <p>To add a command, declare its record in the interface of its subject, its message in {@code persistent.proto}, and its
 * {@link CommandKind} in the subject's storage class, such as {@link TrafficStorage}. Tests then require a golden sample.
 * Older members halt at an unknown command, so a new one needs a {@link FeatureLevel} that no release supports yet.
 */
public sealed interface PersistentCommand
        permits AccountCommand, AdminCommand, ConfigCommand, NamingCommand, TrafficCommand {

    /** Edits the state and returns the change for listeners. Has no other effect, because dry runs also call it. */
    PersistentChange applyTo(StateEditor editor);

    /**
     * Returns whether {@link BoundedLog} skips its dry run: for the few small commands that operators need even when
     * the state is full, and for frequent commands that cannot grow it.
     */
    default boolean ignoresSizeLimit() {
        return false;
    }

    /** Returns the {@link FeatureLevel} that members need to apply this command. */
    default int featureLevel() {
        return Math.max(CommandCodec.kindOf(this).level(), levelOfValues());
    }

    /** Returns the level that its values need. Override this if a field was introduced later than the command. */
    default int levelOfValues() {
        return FeatureLevel.BASE;
    }
}
