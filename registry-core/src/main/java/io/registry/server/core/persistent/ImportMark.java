package io.registry.server.core.persistent;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigKey;
import org.jspecify.annotations.Nullable;

/**
 * What an item was when it was last equal here and in another registry. The commands {@code import} and {@code export}
 * set it, and tell by it which side has changed the item since. It outlasts a deletion on one side.
 *
 * @param item the kind, a space and the name
 * @param remote the address of the other registry
 * @param fingerprint a digest of the values; that of an entry begins with the MD5 of its text and a dot
 */
public record ImportMark(String item, String remote, String fingerprint) {

    public static final String ENTRY = "entry";
    public static final String INSTANCE = "instance";
    public static final String OVERRIDE = "override of";

    /** How many one command sets. */
    public static final int BATCH_MAX = 100;

    public static String name(ConfigKey key) {
        return key.namespace() + "/" + key.group() + "/" + key.dataId();
    }

    /** {@code part} is an address, a cluster, or empty for the service itself. */
    public static String name(ServiceKey key, String part) {
        return (key.namespace() + "/" + key.group() + "/" + key.name() + " " + part).strip();
    }

    /** Returns the MD5 of the text that both sides last had, or null if the entry has no mark. */
    public static @Nullable String md5(PersistentState state, ConfigKey key) {
        ImportMark mark = state.importMarks().get(ENTRY + " " + name(key));
        return mark == null ? null : mark.fingerprint.split("\\.", 2)[0];
    }

    /** Returns whether both sides once had a persistent instance at this {@code ip:port}. */
    public static boolean hasInstance(PersistentState state, ServiceKey key, String address) {
        return state.importMarks().containsKey(INSTANCE + " " + name(key, address));
    }

    /** Returns whether an import has disabled this {@code ip:port}. */
    public static boolean hasOverride(PersistentState state, ServiceKey key, String address) {
        return state.importMarks().containsKey(OVERRIDE + " " + name(key, address));
    }
}
