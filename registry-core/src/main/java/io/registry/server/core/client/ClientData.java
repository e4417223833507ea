package io.registry.server.core.client;

import io.registry.api.model.ServiceKey;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * All publications of one client. Immutable, with structural sharing: changing one publication costs little more with
 * 10,000 of them than with one.
 *
 * @param contentSum a checksum that is equal on every member
 */
public record ClientData(TreePMap<ServiceKey, Publication> publications, long contentSum) {

    public static final ClientData EMPTY = new ClientData(TreePMap.empty(), 0);

    /** Returns this with one publication added or replaced. */
    public ClientData with(ServiceKey service, Publication publication) {
        Publication before = publications.get(service);
        long sum = contentSum - (before == null ? 0 : sum(service, before)) + sum(service, publication);
        return new ClientData(publications.plus(service, publication), sum);
    }

    public ClientData without(ServiceKey service) {
        Publication before = publications.get(service);
        return before == null ? this : new ClientData(publications.minus(service), contentSum - sum(service, before));
    }

    public @Nullable Publication about(ServiceKey service) {
        return publications.get(service);
    }

    private static long sum(ServiceKey service, Publication publication) {
        // String.hashCode is specified, so it is equal on every member.
        long hash = service.name().hashCode();
        hash = hash * 31 + service.group().hashCode();
        hash = hash * 31 + service.namespace().hashCode();
        return hash * 0x9E3779B97F4A7C15L ^ publication.sum();
    }
}
