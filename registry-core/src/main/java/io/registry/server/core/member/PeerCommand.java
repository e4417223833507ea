package io.registry.server.core.member;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.event.Origin;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A request from one member to another, as it travels. The list is closed: new calls are declared with {@link
 * PeerCall#json}, and travel as {@link Invoke}.
 */
public sealed interface PeerCommand {

    /** An HTTP client's request about a heartbeat instance, for the member responsible for its address. */
    sealed interface OfInstance extends PeerCommand {

        /** The caller, for the audit log. */
        Origin origin();

        /** Returns a copy that records {@code node} as the forwarding member. */
        OfInstance through(NodeId node);

        ServiceKey service();

        String ip();

        int port();

        /** Tells Eureka's instances at one address apart; empty for other protocols. */
        String eurekaId();

        /** Returns {@code ip:port}, which determines the responsible member. */
        default String address() {
            return ip() + ":" + port();
        }
    }

    /** Registers a validated instance, replacing the one at the same address. */
    record Register(Origin origin, ServiceKey service, Instance instance) implements OfInstance {

        @Override
        public Register through(NodeId node) {
            return new Register(origin.through(node), service, instance);
        }

        @Override
        public String ip() {
            return instance.ip();
        }

        @Override
        public int port() {
            return instance.port();
        }

        @Override
        public String eurekaId() {
            return EurekaMark.isOn(instance) ? instance.id() : "";
        }
    }

    /** Deregisters an address. */
    record Deregister(Origin origin, ServiceKey service, String ip, int port, String eurekaId) implements OfInstance {

        public Deregister(Origin origin, ServiceKey service, String ip, int port) {
            this(origin, service, ip, port, "");
        }

        @Override
        public Deregister through(NodeId node) {
            return new Deregister(origin.through(node), service, ip, port, eurekaId);
        }
    }

    /** A heartbeat. {@code full} is the instance that it carries, not yet validated; null for a light heartbeat. */
    record Heartbeat(
            Origin origin,
            ServiceKey service,
            String ip,
            int port,
            @Nullable Instance full,
            String eurekaId) implements OfInstance {

        public Heartbeat(Origin origin, ServiceKey service, String ip, int port, @Nullable Instance full) {
            this(origin, service, ip, port, full, "");
        }

        @Override
        public Heartbeat through(NodeId node) {
            return new Heartbeat(origin.through(node), service, ip, port, full, eurekaId);
        }
    }

    /** Requests the digest of a service. */
    record Digest(ServiceKey service) implements PeerCommand {}

    /**
     * Waits until the member has replicated a client's write and its subscribers have acknowledged it.
     *
     * @param contentTime the hybrid time of the write, or of a later one by the same client; 0 if there is none
     */
    record AwaitSubscribers(ServiceKey service, ClientId writer, long contentTime, Duration timeout)
            implements PeerCommand {}

    /** Requests the member's load. */
    record Load() implements PeerCommand {}

    /** Migrates all but {@code keep} clients at the rebalancing rate. The reply carries the member's load. */
    record MigrateClients(int keep) implements PeerCommand {}

    /** Requests all bucket checksums of a service, and the individual records of the {@code wanted} buckets. */
    record Records(ServiceKey service, Buckets wanted) implements PeerCommand {}

    /** Makes the member fetch buckets from their owners again. The reply carries the number of owners asked. */
    record Resync(Buckets buckets) implements PeerCommand {}

    /** Requests a page of subscriptions. {@code after} is the last entry of the previous page, or null. */
    record ListSubscriptions(
            SubscriptionFilter filter, @Nullable Subscription after) implements PeerCommand {}

    /** Requests the member's current problems. */
    record Problems() implements PeerCommand {}

    /** Makes a {@link PeerCall} by its name. The request, and the message of the reply, are JSON. */
    record Invoke(String name, String json) implements PeerCommand {}
}
