package io.registry.spring;

import io.registry.api.model.Instance;
import io.registry.api.text.FrameworkKeys;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses the instances that take HTTP calls. Dubbo 3 registers its own port under the name of the application, beside the
 * web port, and some processes of a service may have only a gRPC server.
 *
 * <p><b>Threading</b>: any thread.
 */
final class WebPorts {

    /** The services that have listed a web port. A list does not show one that is drained, or whose process is starting. */
    private final Set<String> known = ConcurrentHashMap.newKeySet();

    /** Returns all instances of a service that has only ever listed such ports. */
    List<Instance> among(String service, List<Instance> listed) {
        List<Instance> web = listed.stream()
                .filter(each ->
                        !FrameworkKeys.showOnlyDubbo(each.metadata()) && !FrameworkKeys.showOnlyGrpc(each.metadata()))
                .toList();
        if (!web.isEmpty()) {
            known.add(service);
            return web;
        }
        return known.contains(service)
                ? listed.stream().filter(WebPorts::servesHttp).toList()
                : listed;
    }

    /** A service may have given up its web server for one of these protocols. */
    private static boolean servesHttp(Instance other) {
        String endpoints = other.metadata().getOrDefault("dubbo.endpoints", "");
        return FrameworkKeys.showOnlyGrpc(other.metadata())
                || endpoints.contains("\"tri\"")
                || endpoints.contains("\"rest\"");
    }
}
