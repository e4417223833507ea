package io.registry.server.grpc;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.payload.NamingRequest;
import io.registry.proto.payload.WireInstance;
import org.jspecify.annotations.Nullable;

/**
 * Applies defaults to the parameters of naming requests, and makes Nacos's format checks in its order. The core
 * validates what it stores. Invalid input throws {@link RegistryException}.
 */
final class RequestChecks {

    private RequestChecks() {}

    static ServiceKey service(NamingRequest request) {
        check(Names.formatNamespace(request.namespace()));
        check(Names.formatService(request.serviceName()));
        check(Names.formatGroup(request.groupName()));
        if (request.serviceName().isBlank()) {
            throw new RegistryException(ErrorCode.MISSING_PARAMETER, "Param 'serviceName' is required.");
        }
        return request.service();
    }

    static void group(NamingRequest request) {
        check(Names.formatNamespace(request.namespace()));
        check(Names.formatGroup(request.groupName()));
    }

    /** Returns the cluster filter, stripped as in the HTTP API. Empty means all clusters. */
    static String clusters(String filter) {
        String clusters = filter.strip();
        if (clusters.isEmpty()) {
            return "";
        }
        if (clusters.length() > Names.CLUSTERS_MAX) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "Param 'cluster' is illegal, the param length should not exceed " + Names.CLUSTERS_MAX + ".");
        }
        int from = 0;
        while (from <= clusters.length()) {
            int comma = clusters.indexOf(',', from);
            int to = comma < 0 ? clusters.length() : comma;
            check(Names.formatCluster(clusters.substring(from, to)));
            from = to + 1;
        }
        return clusters;
    }

    static void address(WireInstance instance) {
        check(Names.formatIp(instance.ip()));
        check(Names.formatPort(instance.port()));
    }

    static Instance instance(@Nullable WireInstance instance, boolean ephemeral) {
        if (instance == null) {
            throw new RegistryException(ErrorCode.MISSING_PARAMETER, "Param 'instance' is required.");
        }
        String id = instance.instanceId() == null ? "" : instance.instanceId();
        String named = instance.clusterName();
        String cluster = named == null || named.isBlank() ? Instance.DEFAULT_CLUSTER : named;
        address(instance);
        check(Names.formatCluster(cluster));
        check(Names.formatTexts(instance.metadata()));
        return new Instance(
                id,
                instance.ip(),
                instance.port(),
                instance.weight(),
                instance.healthy(),
                instance.enabled(),
                ephemeral,
                cluster,
                instance.metadata());
    }

    private static void check(@Nullable String text) {
        if (text != null) {
            throw new RegistryException(ErrorCode.INVALID_PARAMETER, text);
        }
    }
}
