package io.registry.server.core.persistent;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The effective runtime switches: a local value takes precedence over the replicated value, then the default applies.
 * Values are wire strings and were validated when set.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class Switches {

    /** Milliseconds for which clients cache a list. */
    public static final String PUSH_CACHE_MILLIS = "pushCacheMillis";

    /** The heartbeat interval sent to clients, in milliseconds. */
    public static final String CLIENT_BEAT_INTERVAL = "clientBeatInterval";

    /** Whether clients may send heartbeats without instance data. */
    public static final String LIGHT_BEAT_ENABLED = "lightBeatEnabled";

    /** Whether changes are pushed. */
    public static final String PUSH_ENABLED = "pushEnabled";

    /** The default for registrations that omit {@code ephemeral}. */
    public static final String DEFAULT_INSTANCE_EPHEMERAL = "defaultInstanceEphemeral";

    /** Whether heartbeat timeouts and failed health checks take effect. */
    public static final String CHECK = "check";

    /** Replaces the status that the node reports. */
    public static final String OVERRIDDEN_SERVER_STATUS = "overriddenServerStatus";

    public static final String LIMITED_URLS = "limitedUrlMap";

    /** The value that clears an optional switch. */
    public static final String NULL = "null";

    private final PersistentStore store;
    private final Map<String, String> local = new ConcurrentHashMap<>();

    public Switches(PersistentStore store) {
        this.store = store;
    }

    /** Sets a switch on this node only, until the process ends. */
    public void setLocal(String entry, String value) {
        local.put(entry, value);
    }

    /** Removes the local value, so that a newer replicated value takes effect. */
    public void clearLocal(String entry) {
        local.remove(entry);
    }

    /** Returns the local or replicated value, or null if neither is set. */
    public @Nullable String value(String entry) {
        String value = local.get(entry);
        if (value == null) {
            value = store.state().switches().get(entry);
        }
        return value;
    }

    public long number(String entry, long otherwise) {
        String value = value(entry);
        return value == null ? otherwise : Long.parseLong(value);
    }

    public boolean bool(String entry, boolean otherwise) {
        String value = value(entry);
        return value == null ? otherwise : value.toLowerCase(Locale.ROOT).equals("true");
    }

    public long pushCacheMillis() {
        return number(PUSH_CACHE_MILLIS, 10_000);
    }

    public long clientBeatInterval() {
        return number(CLIENT_BEAT_INTERVAL, 5_000);
    }

    public boolean lightBeatEnabled() {
        return bool(LIGHT_BEAT_ENABLED, true);
    }

    public boolean pushEnabled() {
        return bool(PUSH_ENABLED, true);
    }

    public boolean defaultInstanceEphemeral() {
        return bool(DEFAULT_INSTANCE_EPHEMERAL, true);
    }

    public boolean checkEnabled() {
        return bool(CHECK, true);
    }

    public @Nullable String overriddenServerStatus() {
        String value = value(OVERRIDDEN_SERVER_STATUS);
        return value == null || value.equals(NULL) || value.isBlank() ? null : value;
    }
}
