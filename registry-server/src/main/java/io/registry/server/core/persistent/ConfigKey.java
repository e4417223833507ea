package io.registry.server.core.persistent;

import io.registry.api.model.ServiceKey;
import java.util.Comparator;

/** Identifies a configuration entry. An empty namespace is normalized to the default namespace of services. */
public record ConfigKey(String namespace, String group, String dataId) implements Comparable<ConfigKey> {

    private static final Comparator<ConfigKey> ORDER = Comparator.comparing(ConfigKey::namespace)
            .thenComparing(ConfigKey::group)
            .thenComparing(ConfigKey::dataId);

    public ConfigKey {
        namespace = namespace.isEmpty() ? ServiceKey.DEFAULT_NAMESPACE : namespace;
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
