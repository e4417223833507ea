package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.net.ip.NetworkNames;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An immutable index of the zones. It is compared by identity. */
public final class Zones {

    static final Zones NONE = new Zones(List.of());

    /** Spring Cloud and Dubbo use this key too. */
    private static final String METADATA_KEY = "zone";

    private final NetworkNames networks;

    public Zones(Collection<Zone> zones) {
        Map<String, List<String>> byName = new TreeMap<>();
        zones.forEach(zone -> byName.put(zone.name(), zone.networks()));
        networks = new NetworkNames(byName);
    }

    /** Returns the zone that has exactly this network, or null. */
    public @Nullable String owner(String network) {
        return networks.ofNetwork(network);
    }

    /** Returns the zone of an address, or null. */
    public @Nullable String at(String address) {
        return networks.ofAddress(address);
    }

    /** Returns the zone that an instance names, or else that of its address; empty if it has none. */
    public String of(Instance instance) {
        String named = instance.metadata().getOrDefault(METADATA_KEY, "").strip();
        if (!named.isEmpty()) {
            return named.equals(Viewer.WHOLE_ZONE) ? "" : named;
        }
        String zone = at(instance.ip());
        String besideHostName = zone == null ? instance.metadata().get(EurekaMark.IP_KEY) : null;
        return Objects.requireNonNullElse(besideHostName == null ? zone : at(besideHostName), "");
    }
}
