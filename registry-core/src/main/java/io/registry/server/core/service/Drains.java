package io.registry.server.core.service;

import com.google.common.collect.Sets;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.net.ip.NetworkNames;
import io.registry.server.net.ip.Spellings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable set of drains, indexed by address. */
public final class Drains {

    static final Drains NONE = new Drains(List.of(), Zones.NONE);

    private final List<Drain> all;
    private final Map<Drain.Address, List<String>> idsByAddress = new HashMap<>();
    private final Map<String, List<String>> idsByZone = new HashMap<>();
    private final NetworkNames idsByNetwork;
    private final Zones zones;

    /** {@code zones} says which zone an instance is in. */
    public Drains(List<Drain> drains, Zones zones) {
        all = List.copyOf(drains);
        this.zones = zones;
        Map<String, List<String>> networks = new TreeMap<>();
        for (Drain drain : all) {
            for (Drain.Address address : drain.addresses()) {
                idsByAddress
                        .computeIfAbsent(address.key(), any -> new ArrayList<>(1))
                        .add(drain.id());
            }
            if (!drain.zone().isEmpty()) {
                idsByZone
                        .computeIfAbsent(drain.zone(), any -> new ArrayList<>(1))
                        .add(drain.id());
            }
            if (!drain.network().isEmpty()) {
                networks.put(drain.id(), List.of(drain.network()));
            }
        }
        idsByNetwork = new NetworkNames(networks);
    }

    public List<Drain> all() {
        return all;
    }

    /** Takes the instance with its overrides, since those can change its zone. */
    public boolean covers(Instance instance) {
        return !all.isEmpty() && !idsCovering(instance).isEmpty();
    }

    /** Returns the services in which these drains cover an instance now. */
    public Stream<ServiceKey> coveredIn(ServiceManager services) {
        return services.hosts().mayBeCovered(all).stream()
                .filter(key -> services.viewOrAbsent(key).instances().stream().anyMatch(this::covers));
    }

    /** Disables an instance if it is {@linkplain #covers covered}. */
    public Instance applyTo(Instance instance) {
        return covers(instance) ? instance.with(instance.weight(), false, instance.metadata()) : instance;
    }

    public List<Drain> covering(Instance instance) {
        Set<String> ids = idsCovering(instance);
        return all.stream().filter(drain -> ids.contains(drain.id())).toList();
    }

    /** Returns the drains that name a host, or a network or zone that its address or one of its instances is in. */
    public List<Drain> concerning(String ip, List<Instance> instances) {
        Set<String> ids = new HashSet<>(idsByNetwork.allOfAddress(ip));
        ids.addAll(idsByZone.getOrDefault(zones.at(ip), List.of()));
        instances.forEach(instance -> ids.addAll(idsCovering(instance)));
        Predicate<String> named = Spellings.of(ip);
        return all.stream()
                .filter(drain ->
                        ids.contains(drain.id()) || drain.ips().stream().anyMatch(named))
                .toList();
    }

    private Set<String> idsCovering(Instance instance) {
        Set<String> ids = new HashSet<>();
        for (String ip : EurekaMark.hostsOf(instance)) {
            if (!idsByAddress.isEmpty()) {
                String key = Spellings.key(ip);
                ids.addAll(idsByAddress.getOrDefault(new Drain.Address(key, instance.port()), List.of()));
                ids.addAll(idsByAddress.getOrDefault(new Drain.Address(key, Drain.Address.ALL_PORTS), List.of()));
            }
            ids.addAll(idsByNetwork.allOfAddress(ip));
        }
        if (!idsByZone.isEmpty()) {
            ids.addAll(idsByZone.getOrDefault(zones.of(instance), List.of()));
        }
        return ids;
    }

    /** Returns the id of the drain of exactly this network, however it is spelled, or null. */
    public @Nullable String idOfNetwork(String network) {
        return idsByNetwork.ofNetwork(network);
    }

    /** Returns the drains that may cover an instance in only one of two sets. */
    @SuppressWarnings("ReferenceEquality") // zones are compared by identity
    List<Drain> differingFrom(Drains other) {
        Set<Drain> mine = new HashSet<>(all);
        Set<Drain> theirs = new HashSet<>(other.all);
        return Sets.union(mine, theirs).stream()
                .filter(drain -> mine.contains(drain) != theirs.contains(drain)
                        || (!drain.zone().isEmpty() && zones != other.zones))
                .toList();
    }

    /** Returns whether this is the index of these drains and zones. */
    @SuppressWarnings("ReferenceEquality") // zones are compared by identity
    boolean isOf(List<Drain> drains, Zones present) {
        return all.equals(drains) && (idsByZone.isEmpty() || zones == present);
    }
}
