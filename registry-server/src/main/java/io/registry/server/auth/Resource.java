package io.registry.server.auth;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.persistent.ConfigKey;

/**
 * What a call is about.
 *
 * @param namespace the namespace, or {@link #ALL}
 * @param group the group, or {@link #ALL}
 * @param service the name of the service, or of the entry of the configuration; or {@link #ALL}
 * @param configuration whether it is about the configuration, and not about services
 */
public record Resource(String namespace, String group, String service, boolean configuration) {

    /** In the place of a name: whatever there is. */
    public static final String ALL = "*";

    /** All services of all namespaces. */
    public static final Resource EVERYTHING = new Resource(ALL, ALL, ALL);

    /** Makes one that is about services. */
    public Resource(String namespace, String group, String service) {
        this(namespace, group, service, false);
    }

    /** Returns a service. */
    public static Resource of(ServiceKey service) {
        return new Resource(service.namespace(), service.group(), service.name());
    }

    /** Returns an entry of the configuration. */
    public static Resource of(ConfigKey entry) {
        return new Resource(entry.namespace(), entry.group(), entry.dataId(), true);
    }

    /** Returns all services of a namespace. */
    public static Resource namespace(String namespace) {
        return new Resource(namespace, ALL, ALL);
    }

    @Override
    public String toString() {
        return namespace + ":" + group + (configuration ? ":config/" : ":naming/") + service;
    }
}
