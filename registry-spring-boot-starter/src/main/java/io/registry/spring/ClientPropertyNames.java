package io.registry.spring;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The names of the client's properties, which are case-sensitive while Spring's keys are not. */
final class ClientPropertyNames {

    /** The prefix of the client's own names, which it checks itself. */
    private static final String OWN = "registry.";

    private static final String TLS = "nacos.remote.client.rpc.tls.";

    /** Each element has the names of one property. */
    private static final List<List<String>> PROPERTIES = List.of(
            List.of("serverAddr"),
            List.of("endpoint"),
            List.of("endpointPort"),
            List.of("endpointContextPath"),
            List.of("endpointClusterName", "clusterName"),
            List.of("namespace"),
            List.of("username"),
            List.of("password"),
            List.of("contextPath"),
            List.of("namingLoadCacheAtStart"),
            List.of("namingPushEmptyProtection"),
            List.of("namingRequestDomainRetryCount", "namingRequestDomainMaxRetryCount"),
            List.of("registry.request-timeout", "namingRequestTimeout", "nacos.remote.client.grpc.timeout"),
            List.of("registry.redo-interval", "redoDelayTime"),
            List.of("registry.cache-directory", "namingCacheRegistryDir"),
            List.of("registry.app-name", "project.name", "appName"),
            List.of("registry.client-ip", "com.alibaba.nacos.client.local.ip"),
            List.of("registry.grpc-port-offset", "nacos.server.grpc.port.offset"),
            List.of("registry.transport"),
            List.of("registry.tls", TLS + "enable"),
            List.of("registry.tls-trust", TLS + "trustCollectionChainPath"),
            List.of("registry.tls-certificate", TLS + "certChainFile"),
            List.of("registry.tls-key", TLS + "certPrivateKey"),
            List.of(TLS + "mutualAuth"),
            List.of(TLS + "trustAll"));

    private ClientPropertyNames() {}

    /**
     * Returns the client's spelling of a key; empty if the client would ignore it. The key of an environment variable
     * arrives in lower case, with dots for underscores.
     */
    static Optional<String> spelling(String key) {
        return PROPERTIES.stream()
                .flatMap(List::stream)
                .filter(name -> uniform(name).equals(uniform(key)))
                .findFirst()
                .or(() -> key.startsWith(OWN)
                        ? Optional.of(OWN + key.substring(OWN.length()).replace('.', '-'))
                        : Optional.empty());
    }

    /** Returns all names of the property with the given name. */
    static Stream<String> synonyms(String name) {
        return PROPERTIES.stream().filter(names -> names.contains(name)).flatMap(List::stream);
    }

    private static String uniform(String name) {
        return name.replaceAll("[._-]", "").toLowerCase(Locale.ROOT);
    }
}
