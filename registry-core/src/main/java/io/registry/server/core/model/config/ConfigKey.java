package io.registry.server.core.model.config;

import io.registry.api.model.ServiceKey;
import java.util.Comparator;
import java.util.SortedMap;

/** Identifies a configuration entry. An empty namespace is normalized to the default namespace of services. */
public record ConfigKey(String namespace, String group, String dataId) implements Comparable<ConfigKey> {

    private static final Comparator<ConfigKey> ORDER = Comparator.comparing(ConfigKey::namespace)
            .thenComparing(ConfigKey::group)
            .thenComparing(ConfigKey::dataId);

    public ConfigKey {
        namespace = namespace.isEmpty() ? ServiceKey.DEFAULT_NAMESPACE : namespace;
    }

    /** Returns the part of a map that lies in a namespace. */
    public static <V> SortedMap<ConfigKey, V> within(String namespace, SortedMap<ConfigKey, V> map) {
        ConfigKey first = new ConfigKey(namespace, "", "");
        return map.subMap(first, new ConfigKey(first.namespace + '\0', "", ""));
    }

    @Override
    public int compareTo(ConfigKey other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return namespace + "@@" + group + "@@" + dataId;
    }
}
