package io.registry.server.core.persistent;

import io.registry.api.model.ServiceKey;
import org.jspecify.annotations.Nullable;

/**
 * The effect of a command, or of a snapshot, on one service or configuration entry.
 *
 * @param service null if no service is affected
 * @param after the service's new state; null if it is empty or no service is affected
 * @param address the {@code ip:port} of the only affected instance; null if any may be affected
 * @param restored whether the change was committed earlier and this member is replaying it
 * @param config null if no configuration entry is affected
 */
public record PersistentChange(
        @Nullable ServiceKey service,
        PersistentState.@Nullable Service after,
        @Nullable String address,
        boolean restored,
        @Nullable ConfigChange config) {

    /** A change outside the stored services and configuration entries. Listeners find it in the store. */
    public static final PersistentChange ELSEWHERE = new PersistentChange(null, null, null);

    public PersistentChange(
            @Nullable ServiceKey service, PersistentState.@Nullable Service after, @Nullable String address) {
        this(service, after, address, false, null);
    }

    public PersistentChange asRestored() {
        return new PersistentChange(service, after, address, true, config);
    }

    static PersistentChange of(ConfigChange change) {
        return new PersistentChange(null, null, null, false, change);
    }
}
