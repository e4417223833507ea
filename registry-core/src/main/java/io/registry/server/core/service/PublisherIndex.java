package io.registry.server.core.service;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.client.HeartbeatIds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Who has registered instances, on all members: connections, and the addresses of heartbeat and persistent instances.
 *
 * <p><b>Threading</b>: writes on the loop; reads from any thread.
 */
public final class PublisherIndex {

    private final Map<ClientId, ClientData> connections = new ConcurrentHashMap<>();
    private final CountedPairs<ClientId> connectionsByAddress = new CountedPairs<>();
    private final CountedPairs<ClientId> heartbeats = new CountedPairs<>();
    private final CountedPairs<ServiceKey> persistent = new CountedPairs<>();

    PublisherIndex() {}

    /** Returns a live view of the connections that publish something, the imports of mirrors among them. */
    public Map<ClientId, ClientData> connections() {
        return Collections.unmodifiableMap(connections);
    }

    /** Returns those of the {@link #connections} that come from an address, as their ids spell it. */
    public Set<ClientId> connectionsFrom(String address) {
        return connectionsByAddress.get(address);
    }

    /** Returns the {@linkplain HeartbeatIds#publicName public names} of the clients with heartbeats. */
    public Set<String> heartbeatNames() {
        return heartbeats.keys();
    }

    public List<ServiceKey> servicesOfHeartbeats(String publicName) {
        return heartbeats.get(publicName).stream()
                .map(HeartbeatIds::service)
                .distinct()
                .toList();
    }

    /** Returns the {@code ip:port} of all persistent instances. */
    public Set<String> persistentAddresses() {
        return persistent.keys();
    }

    public Set<ServiceKey> servicesOfPersistent(String address) {
        return persistent.get(address);
    }

    /** Notes what a client publishes now. It may be told so twice. */
    void publishes(ClientId client, ClientData data) {
        boolean any = !data.publications().isEmpty();
        if (any && connections.replace(client, data) != null) {
            return;
        }
        if (HeartbeatIds.isBeat(client)) {
            set(heartbeats, HeartbeatIds.publicName(client), client, any);
            return;
        }
        if (any) {
            connections.put(client, data);
        } else {
            connections.remove(client);
        }
        set(connectionsByAddress, ConnectionIds.address(client), client, any);
    }

    void persistent(ServiceKey service, String address, boolean present) {
        set(persistent, address, service, present);
    }

    private static <V> void set(CountedPairs<V> pairs, String key, V value, boolean present) {
        if (!present) {
            pairs.remove(key, value);
        } else if (pairs.count(key, value) == 0) {
            pairs.add(key, value);
        }
    }
}
