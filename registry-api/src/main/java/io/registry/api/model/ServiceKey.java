package io.registry.api.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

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

    /** Shares the default names, so that most keys compare and hash them without reading their characters. */
    public ServiceKey {
        namespace = DEFAULT_NAMESPACE.equals(namespace) ? DEFAULT_NAMESPACE : namespace;
        group = DEFAULT_GROUP.equals(group) ? DEFAULT_GROUP : group;
    }

    /** Returns {@code group@@name}. */
    public String groupedName() {
        return group + SEPARATOR + name;
    }

    /** Returns {@code namespace@@group@@name}, the form in which fuzzy watches name a service. */
    public String fullName() {
        return namespace + SEPARATOR + group + SEPARATOR + name;
    }

    // The generated methods use method handles, which are slow until C2 compiles them. Each push does several lookups.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceKey key
                && Objects.equals(name, key.name)
                && Objects.equals(group, key.group)
                && Objects.equals(namespace, key.namespace);
    }

    @Override
    public int hashCode() {
        return (Objects.hashCode(namespace) * 31 + Objects.hashCode(group)) * 31 + Objects.hashCode(name);
    }

    @Override
    public int compareTo(ServiceKey other) {
        // Most keys share namespace and group, and equality is cheaper to establish than order.
        if (!namespace.equals(other.namespace)) {
            return namespace.compareTo(other.namespace);
        }
        return group.equals(other.group) ? name.compareTo(other.name) : group.compareTo(other.group);
    }

    @Override
    public String toString() {
        return fullName();
    }
}
