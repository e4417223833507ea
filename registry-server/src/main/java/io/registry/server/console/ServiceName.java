package io.registry.server.console;

import io.registry.api.model.ServiceKey;
import java.util.Comparator;

/** A service in a response, under the names of the parameters that select it. */
record ServiceName(String namespaceId, String groupName, String serviceName) {
    static final Comparator<ServiceName> ORDER = Comparator.comparing(ServiceName::namespaceId)
            .thenComparing(ServiceName::groupName)
            .thenComparing(ServiceName::serviceName);

    static ServiceName of(ServiceKey key) {
        return new ServiceName(key.namespace(), key.group(), key.name());
    }

    ServiceKey key() {
        return new ServiceKey(namespaceId, groupName, serviceName);
    }
}
