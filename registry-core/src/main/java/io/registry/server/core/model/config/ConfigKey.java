package io.registry.server.core.model.config;

import io.registry.api.model.ServiceKey;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Identifies a configuration entry. An empty namespace is normalized to the default namespace of services. */
public record ConfigKey(String namespace, String group, String dataId) implements Comparable<ConfigKey> {

    public ConfigKey {
        namespace = namespace.isEmpty() ? ServiceKey.DEFAULT_NAMESPACE : namespace;
    }

    /** Returns the part of a map that lies in a namespace. */
    public static <V> SortedMap<ConfigKey, V> within(String namespace, SortedMap<ConfigKey, V> map) {
        ConfigKey first = new ConfigKey(namespace, "", "");
        return map.subMap(first, new ConfigKey(first.namespace + '\0', "", ""));
    }

    // The generated methods use method handles, which are slow until C2 compiles them.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigKey key
                && dataId.equals(key.dataId)
                && group.equals(key.group)
                && namespace.equals(key.namespace);
    }

    @Override
    public int hashCode() {
        return (namespace.hashCode() * 31 + group.hashCode()) * 31 + dataId.hashCode();
    }

    @Override
    public int compareTo(ConfigKey other) {
        // Each lookup of an entry compares a dozen keys. Most share their namespace, and equality is cheaper than
        // order.
        if (!namespace.equals(other.namespace)) {
            return namespace.compareTo(other.namespace);
        }
        return group.equals(other.group) ? dataId.compareTo(other.dataId) : group.compareTo(other.group);
    }

    @Override
    public String toString() {
        return namespace + "@@" + group + "@@" + dataId;
    }
}
