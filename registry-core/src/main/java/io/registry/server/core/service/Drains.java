package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.Zone;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An immutable set of drains, indexed by address. */
public final class Drains {

    static final Drains NONE = new Drains(List.of(), Zones.NONE);

    private final List<Drain> all;
    private final Map<String, Set<Integer>> portsByIp = new HashMap<>();
    private final Set<String> drainedZones;
    private final Zones zones;

    /** Each drained network, under the id of its drain. */
    private final Zones networks;

    /** {@code zones} says which zone an instance is in. */
    public Drains(List<Drain> drains, Zones zones) {
        all = List.copyOf(drains);
        this.zones = zones;
        drainedZones =
                all.stream().map(Drain::zone).filter(zone -> !zone.isEmpty()).collect(Collectors.toSet());
        networks = new Zones(all.stream()
                .filter(drain -> !drain.network().isEmpty())
                .map(drain -> new Zone(drain.id(), List.of(drain.network())))
                .toList());
        for (Drain drain : all) {
            for (Drain.Address address : drain.addresses()) {
                portsByIp.computeIfAbsent(address.ip(), ip -> new HashSet<>(2)).add(address.port());
            }
        }
    }

    public List<Drain> all() {
        return all;
    }

    /** Returns the drains that pass a test, each taken alone. */
    public List<Drain> where(Predicate<Drains> test) {
        return all.stream()
                .filter(each -> test.test(new Drains(List.of(each), zones)))
                .toList();
    }

    private boolean names(String ip, int port) {
        Set<Integer> ports = portsByIp.getOrDefault(ip, Set.of());
        return ports.contains(Drain.Address.ALL_PORTS) || ports.contains(port);
    }

    /** Takes the instance with its overrides, since those can change its zone. */
    public boolean covers(Instance instance) {
        return !all.isEmpty()
                && (names(instance.ip(), instance.port())
                        || names(EurekaMark.ipOf(instance), instance.port())
                        || !networks.ofAddress(instance).isEmpty()
                        || !drainedZones.isEmpty() && drainedZones.contains(zones.of(instance)));
    }

    /** Returns the id of the drain of exactly this network, however it is spelled, or null. */
    public @Nullable String idOfNetwork(String network) {
        return networks.owner(network);
    }

    /** Returns whether a drain names a host, or a network or zone that its address is in. */
    public boolean concerns(String ip) {
        return portsByIp.containsKey(ip) || networks.at(ip) != null || drainedZones.contains(zones.at(ip));
    }

    /** Returns whether this is the index of these drains and zones. */
    @SuppressWarnings("ReferenceEquality") // zones are compared by identity
    boolean isOf(List<Drain> drains, Zones present) {
        return all.equals(drains) && (drainedZones.isEmpty() || zones == present);
    }
}
