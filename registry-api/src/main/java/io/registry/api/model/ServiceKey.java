package io.registry.api.model;

import java.util.Comparator;

/**
 * The identity of a service. Wire formats use the grouped name, {@code group@@name}. Keys are ordered by namespace,
 * group and name.
 *
 * @param namespace the namespace id; {@value #DEFAULT_NAMESPACE} by default
 * @param group {@value #DEFAULT_GROUP} by default
 * @param name the name without the group
 */
public record ServiceKey(String namespace, String group, String name) implements Comparable<ServiceKey> {

    /** The default namespace id. */
    public static final String DEFAULT_NAMESPACE = "public";

    /** The default group. */
    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /** Separates group and name in a grouped name. */
    public static final String SEPARATOR = "@@";

    private static final Comparator<ServiceKey> ORDER = Comparator.comparing(ServiceKey::namespace)
            .thenComparing(ServiceKey::group)
            .thenComparing(ServiceKey::name);

    /** Returns {@code group@@name}. */
    public String groupedName() {
        return group + SEPARATOR + name;
    }

    /** Returns {@code namespace@@group@@name}, the form in which fuzzy watches name a service. */
    public String fullName() {
        return namespace + SEPARATOR + group + SEPARATOR + name;
    }

    @Override
    public int compareTo(ServiceKey other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return fullName();
    }
}
