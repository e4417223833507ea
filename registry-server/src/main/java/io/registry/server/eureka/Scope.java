package io.registry.server.eureka;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The services that one URL of Eureka's stands for. Its clients know neither namespaces nor groups. */
record Scope(String namespace, String group) {

    static final Scope DEFAULT = new Scope(ServiceKey.DEFAULT_NAMESPACE, ServiceKey.DEFAULT_GROUP);

    ServiceKey service(String name) {
        return new ServiceKey(namespace, group, name);
    }

    /** Returns the application that a name stands for. Services that differ only in case are one application. */
    static String application(String name) {
        return name.toUpperCase(Locale.ROOT);
    }

    /** Scans for the services of an application. */
    List<ServiceView> services(Discovery discovery, String application) {
        return discovery.keys(namespace, group).stream()
                .filter(key -> application(key.name()).equals(application))
                .map(discovery::service)
                .filter(Objects::nonNull)
                .toList();
    }
}
