package io.registry.server.grpc;

import io.registry.api.model.ServiceKey;
import io.registry.proto.json.ServiceInfoJson;
import io.registry.server.core.service.ServiceAnswer;

/**
 * The JSON of a service in three parts, so that all responses and pushes can share the instances.
 *
 * @param head everything before the instances
 * @param hosts the instances; shared, must not be modified
 * @param tail everything after the instances
 */
@SuppressWarnings("ArrayRecordComponent") // the bytes are shared by design, and never compared
public record ServiceParts(byte[] head, byte[] hosts, byte[] tail) {

    /** How long a polling consumer caches a response. Old clients poll at six times this interval. */
    private static final long CACHE_MILLIS = 10_000;

    public static ServiceParts of(ServiceAnswer answer) {
        return of(answer, answer.payload().hosts());
    }

    static ServiceParts withoutHosts(ServiceAnswer answer) {
        return of(answer, new byte[0]);
    }

    private static ServiceParts of(ServiceAnswer answer, byte[] hosts) {
        ServiceKey service = answer.service();
        return new ServiceParts(
                ServiceInfoJson.head(service.name(), service.group(), answer.clusters(), CACHE_MILLIS),
                hosts,
                ServiceInfoJson.tail(answer.lastRefTime(), answer.payload().reachProtectionThreshold()));
    }
}
