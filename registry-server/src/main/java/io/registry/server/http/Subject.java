package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.Resource;
import java.util.function.Function;

/**
 * Finds the resource that a call accesses, before its parameters are validated. If in doubt it returns a wider
 * resource, never a narrower one.
 */
@FunctionalInterface
public interface Subject {

    Subject ALL = call -> Resource.EVERYTHING;

    /** All services of the namespace. */
    Subject NAMESPACE = call -> Resource.namespace(namespace(call));

    /** The named namespace, or else everything. */
    Subject NAMESPACE_OR_ALL = call -> {
        String namespace = call.params().text("namespaceId");
        return namespace == null ? Resource.EVERYTHING : Resource.namespace(namespace);
    };

    /** All services of the group. */
    Subject GROUP = call ->
            new Resource(namespace(call), call.params().text("groupName", ServiceKey.DEFAULT_GROUP), Resource.ALL);

    /** The named service, or else its whole namespace. */
    Subject SERVICE = call -> service(call, NAMESPACE);

    /** The named service, or else the named namespace, or else everything. */
    Subject SERVICE_OR_ALL = call -> service(call, NAMESPACE_OR_ALL);

    Resource of(HttpCall call);

    /**
     * Returns the subject for one service.
     *
     * @param reader parses the service as the handler does; if it throws, the subject is everything
     */
    static Subject service(Function<HttpCall, ServiceKey> reader) {
        return call -> {
            try {
                return Resource.of(reader.apply(call));
            } catch (RegistryException e) {
                return Resource.EVERYTHING;
            }
        };
    }

    private static Resource service(HttpCall call, Subject otherwise) {
        String name = call.params().text("serviceName");
        return name == null
                ? otherwise.of(call)
                : service(each -> ServiceNames.key(each.params(), name)).of(call);
    }

    private static String namespace(HttpCall call) {
        return call.params().text("namespaceId", ServiceKey.DEFAULT_NAMESPACE);
    }
}
