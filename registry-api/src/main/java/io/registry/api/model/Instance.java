package io.registry.api.model;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a service, with defaults filled in. The constructor does not validate; see {@link
 * io.registry.api.check.Names}.
 *
 * @param id the id set by the client or a generator; empty to derive it, see {@link #shownId}
 * @param ip the address as registered; never resolved or normalised
 * @param port 0..65535
 * @param weight 0..10000; clients never select an instance of weight 0
 * @param healthy whether the instance is considered able to serve
 * @param enabled false hides the instance from consumers
 * @param ephemeral whether the instance is removed when its connection or its heartbeats end
 * @param cluster the cluster name; {@value #DEFAULT_CLUSTER} by default
 * @param metadata in the client's order; unmodifiable
 * @param service the {@link ServiceKey#groupedName()} of a discovered instance; empty for one built locally
 */
public record Instance(
        String id,
        String ip,
        int port,
        double weight,
        boolean healthy,
        boolean enabled,
        boolean ephemeral,
        String cluster,
        Map<String, String> metadata,
        String service) {

    /** The default cluster name. */
    public static final String DEFAULT_CLUSTER = "DEFAULT";

    /** Copies the metadata. Null values become empty strings. */
    public Instance {
        metadata = FixedMetadata.of(metadata);
    }

    /** Creates an instance without a service name. */
    public Instance(
            String id,
            String ip,
            int port,
            double weight,
            boolean healthy,
            boolean enabled,
            boolean ephemeral,
            String cluster,
            Map<String, String> metadata) {
        this(id, ip, port, weight, healthy, enabled, ephemeral, cluster, metadata, "");
    }

    /** Returns an ephemeral, healthy, enabled instance of weight 1 in the default cluster, without metadata. */
    public static Instance of(String ip, int port) {
        return builder(ip, port).build();
    }

    /** Returns a builder with the defaults of {@link #of}. */
    public static Builder builder(String ip, int port) {
        return new Builder(ip, port);
    }

    /** Returns the identity of this instance inside its service. */
    public InstanceKey key() {
        return new InstanceKey(ip, port, cluster);
    }

    /**
     * Returns the id that clients see: the explicit id, or one derived from address, cluster and service.
     *
     * @param groupedName see {@link ServiceKey#groupedName()}
     */
    public String shownId(String groupedName) {
        return id.isEmpty() ? ip + "#" + port + "#" + cluster + "#" + groupedName : id;
    }

    /** Returns the id that clients see, or just {@link #id()} if the service is not set. */
    public String shownId() {
        return service.isEmpty() ? id : shownId(service);
    }

    /** Returns the milliseconds between two heartbeats: {@value PreservedMetadata#HEART_BEAT_INTERVAL}, or 5,000. */
    public long heartBeatIntervalMillis() {
        return PreservedMetadata.intervalMillis(metadata);
    }

    /** Returns the milliseconds without a heartbeat until it is unhealthy: {@value PreservedMetadata#HEART_BEAT_TIMEOUT}, or 15,000. */
    public long heartBeatTimeoutMillis() {
        return PreservedMetadata.timeoutMillis(metadata);
    }

    /** Returns the milliseconds without a heartbeat until it is removed: {@value PreservedMetadata#IP_DELETE_TIMEOUT}, or 30,000. */
    public long deleteTimeoutMillis() {
        return PreservedMetadata.deleteTimeoutMillis(metadata);
    }

    /** Returns the id generator: {@value PreservedMetadata#INSTANCE_ID_GENERATOR}, or {@code simple}. */
    public String idGenerator() {
        return metadata.getOrDefault(PreservedMetadata.INSTANCE_ID_GENERATOR, PreservedMetadata.SIMPLE_GENERATOR);
    }

    /** Returns {@code ip:port}. */
    public String address() {
        return ip + ":" + port;
    }

    /** Returns a copy with the given health. */
    public Instance withHealthy(boolean value) {
        return value == healthy
                ? this
                : new Instance(id, ip, port, weight, value, enabled, ephemeral, cluster, metadata, service);
    }

    /**
     * Returns a copy that says that it is alive but does not work, and why; null takes that back. Register the copy.
     * Consumers then see it as unhealthy, unless no other instance serves. Unlike {@link #withHealthy}, this never leaves a
     * service without instances to call. Nacos ignores it.
     *
     * @param reason shown to operators and consumers, so without secrets; cut after {@value
     *     PreservedMetadata#REASON_LENGTH_MAX} characters
     */
    public Instance withSickness(@Nullable String reason) {
        return PreservedMetadata.withReason(this, PreservedMetadata.UNHEALTHY, reason);
    }

    /** Returns a copy with the given id. */
    public Instance withId(String value) {
        return new Instance(value, ip, port, weight, healthy, enabled, ephemeral, cluster, metadata, service);
    }

    /** Returns a copy with the fields that an operator may override. */
    public Instance with(double newWeight, boolean newEnabled, Map<String, String> newMetadata) {
        return new Instance(id, ip, port, newWeight, healthy, newEnabled, ephemeral, cluster, newMetadata, service);
    }

    /** Returns this instance in another cluster. */
    public Instance withCluster(String value) {
        return new Instance(id, ip, port, weight, healthy, enabled, ephemeral, value, metadata, service);
    }

    /** Returns this instance as ephemeral or persistent. */
    public Instance withEphemeral(boolean value) {
        return new Instance(id, ip, port, weight, healthy, enabled, value, cluster, metadata, service);
    }

    /** Builds an instance. Not thread-safe. */
    public static final class Builder {

        private final String ip;
        private final int port;
        private String id = "";
        private double weight = 1;
        private boolean healthy = true;
        private boolean enabled = true;
        private boolean ephemeral = true;
        private String cluster = DEFAULT_CLUSTER;
        private final Map<String, String> metadata = new LinkedHashMap<>();

        private Builder(String ip, int port) {
            this.ip = ip;
            this.port = port;
        }

        /** Sets an explicit id. By default the id is derived from the address. */
        public Builder id(String value) {
            id = value;
            return this;
        }

        /** Sets the weight, 0..10000. */
        public Builder weight(double value) {
            weight = value;
            return this;
        }

        /** Sets the health; true by default. */
        public Builder healthy(boolean value) {
            healthy = value;
            return this;
        }

        /** Sets whether consumers see the instance; true by default. */
        public Builder enabled(boolean value) {
            enabled = value;
            return this;
        }

        /** Sets whether the instance is removed when its connection or its heartbeats end; true by default. */
        public Builder ephemeral(boolean value) {
            ephemeral = value;
            return this;
        }

        /** Sets the cluster: ASCII letters, digits and {@code -}. */
        public Builder cluster(String value) {
            cluster = value;
            return this;
        }

        /** Adds a metadata entry. */
        public Builder metadata(String key, String value) {
            metadata.put(key, value);
            return this;
        }

        /** Adds metadata entries. */
        public Builder metadata(Map<String, String> values) {
            metadata.putAll(values);
            return this;
        }

        /** Builds the instance without validating it. */
        public Instance build() {
            return new Instance(id, ip, port, weight, healthy, enabled, ephemeral, cluster, metadata);
        }
    }
}
