package io.registry.server.core.persistent;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.naming.OverrideTarget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The effect of a command, or of a snapshot, on one service or on configuration entries.
 *
 * @param service null if no service is affected
 * @param after the service's new state; null if it is empty or no service is affected
 * @param address the {@code ip:port} of the only affected instance, or null
 * @param overrides the targets of the only affected overrides; null if any override and any instance may be affected
 * @param restored whether the change was committed earlier and this member is replaying it
 * @param configs the affected configuration entries
 * @param refreshes the entries whose refresh the command forces; none in a replay, which must not force it again
 */
public record PersistentChange(
        @Nullable ServiceKey service,
        PersistentState.@Nullable Service after,
        @Nullable String address,
        @Nullable List<OverrideTarget> overrides,
        boolean restored,
        List<ConfigChange> configs,
        List<ConfigChange> refreshes,
        Cause cause) {

    /** What tells some changes from the others. */
    public enum Cause {
        OTHER,
        /** An operator has deleted the service. */
        DELETION,
        /** The leader has found that overrides have expired, or lost their instance. */
        OVERRIDES_OVER
    }

    /** A change outside the stored services and configuration entries. Listeners find it in the store. */
    public static final PersistentChange ELSEWHERE = new PersistentChange(null, null, null);

    /** A change of one instance, or of anything in the service if {@code address} is null. */
    public PersistentChange(
            @Nullable ServiceKey service, PersistentState.@Nullable Service after, @Nullable String address) {
        this(service, after, address, address == null ? null : List.of(), false, List.of(), List.of(), Cause.OTHER);
    }

    public PersistentChange asRestored() {
        return new PersistentChange(service, after, address, overrides, true, configs, List.of(), cause);
    }

    PersistentChange because(Cause given) {
        return new PersistentChange(service, after, address, overrides, restored, configs, refreshes, given);
    }

    PersistentChange refreshing(List<ConfigChange> forced) {
        return new PersistentChange(service, after, address, overrides, restored, configs, forced, cause);
    }

    static PersistentChange of(ConfigChange change) {
        return of(List.of(change));
    }

    static PersistentChange of(List<ConfigChange> changes) {
        return new PersistentChange(null, null, null, null, false, changes, List.of(), Cause.OTHER);
    }
}
