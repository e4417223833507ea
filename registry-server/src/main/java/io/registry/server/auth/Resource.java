package io.registry.server.auth;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigKey;

/**
 * The services or configuration entries that a call accesses. Each name may be {@link #ALL}.
 *
 * @param service the service name or data id
 * @param configuration true for configuration entries, false for services
 */
public record Resource(String namespace, String group, String service, boolean configuration) {

    /** Stands for all names. */
    public static final String ALL = "*";

    /** All services of all namespaces. */
    public static final Resource EVERYTHING = new Resource(ALL, ALL, ALL);

    /** Creates a resource of services. */
    public Resource(String namespace, String group, String service) {
        this(namespace, group, service, false);
    }

    public static Resource of(ServiceKey service) {
        return new Resource(service.namespace(), service.group(), service.name());
    }

    public static Resource of(ConfigKey entry) {
        return new Resource(entry.namespace(), entry.group(), entry.dataId(), true);
    }

    /** Returns all services of a namespace. */
    public static Resource namespace(String namespace) {
        return new Resource(namespace, ALL, ALL);
    }

    /** Returns all configuration entries of a namespace. */
    public static Resource entries(String namespace) {
        return new Resource(namespace, ALL, ALL, true);
    }

    @Override
    public String toString() {
        return namespace + ":" + group + (configuration ? ":config/" : ":naming/") + service;
    }
}
