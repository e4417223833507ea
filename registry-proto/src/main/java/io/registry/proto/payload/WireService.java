package io.registry.proto.payload;

/**
 * A service as a server sends it.
 *
 * @param name the bare name
 * @param group empty if omitted
 * @param clusters the filter: comma-separated cluster names; empty for all
 * @param cacheMillis how long a polling consumer caches the list
 * @param lastRefTime the server's time in epoch milliseconds; 0 if omitted
 * @param reachProtectionThreshold whether unhealthy instances are reported as healthy
 * @param allIps whether an empty list is valid
 */
public record WireService(
        String name,
        String group,
        String clusters,
        HostList hosts,
        long cacheMillis,
        long lastRefTime,
        boolean reachProtectionThreshold,
        boolean allIps) {

    /** Returns this service with other hosts. */
    public WireService withHosts(HostList other) {
        return new WireService(
                name, group, clusters, other, cacheMillis, lastRefTime, reachProtectionThreshold, allIps);
    }
}
