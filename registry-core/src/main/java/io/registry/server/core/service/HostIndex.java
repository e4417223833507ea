package io.registry.server.core.service;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.net.ip.NetworkNames;
import io.registry.server.net.ip.Spellings;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The services at each of the {@linkplain EurekaMark#hostsOf hosts} that instances have registered, in any spelling.
 *
 * <p><b>Threading</b>: writes on the loop; reads from any thread.
 */
public final class HostIndex {

    private final CountedPairs<ServiceKey> services = new CountedPairs<>();
    private final Set<ServiceKey> irregular = ConcurrentHashMap.newKeySet();
    private final Collection<ServiceKey> all;
    private Consumer<ServiceKey> losing = service -> {};

    /** {@code all} is a live view of all services. */
    HostIndex(Collection<ServiceKey> all) {
        this.all = all;
    }

    /**
     * Sets who is told just before {@link #mayList} may stop naming a service for a host of its present list. Call before the
     * first turn.
     */
    public void onLoss(Consumer<ServiceKey> listener) {
        losing = listener;
    }

    /** Returns the {@linkplain Spellings#key keys} of all registered hosts. */
    public Set<String> keys() {
        return services.keys();
    }

    /** Returns the services in which an instance is registered at a host. */
    public Set<ServiceKey> registeredAt(String host) {
        return services.get(Spellings.key(host));
    }

    /** Returns the services that may list hosts which nobody has registered: they retain instances, or override a host. */
    public Set<ServiceKey> irregular() {
        return Collections.unmodifiableSet(irregular);
    }

    /** Returns at least the services that list an instance at one of the hosts. The set is the caller's. */
    public Set<ServiceKey> mayList(Collection<String> hosts) {
        Set<ServiceKey> found = new HashSet<>();
        hosts.forEach(host -> found.addAll(registeredAt(host)));
        found.addAll(irregular);
        return found;
    }

    /** Returns at least the services in which one of the drains covers an instance. The set is the caller's. */
    public Set<ServiceKey> mayBeCovered(Collection<Drain> drains) {
        Set<String> hosts = new HashSet<>();
        Map<String, List<String>> networks = new HashMap<>();
        for (Drain drain : drains) {
            if (!drain.zone().isEmpty()) {
                // Any instance may name the zone in its metadata.
                return new HashSet<>(all);
            }
            drain.addresses().forEach(address -> hosts.add(address.ip()));
            if (!drain.network().isEmpty()) {
                networks.put(drain.id(), List.of(drain.network()));
            }
        }
        if (!networks.isEmpty()) {
            NetworkNames names = new NetworkNames(networks);
            keys().stream().filter(host -> names.ofAddress(host) != null).forEach(hosts::add);
        }
        return mayList(hosts);
    }

    /** Adds before it removes, so that a host which stays is never missing. */
    void replaced(ServiceKey service, @Nullable Publication old, @Nullable Publication now) {
        if (Objects.equals(old, now)) {
            return;
        }
        forHosts(now, host -> services.add(host, service));
        forHosts(old, host -> {
            if (services.count(host, service) == 1) {
                losing.accept(service);
            }
            services.remove(host, service);
        });
    }

    private static void forHosts(@Nullable Publication publication, Consumer<String> each) {
        if (publication != null) {
            for (InstanceBytes instance : publication.instances()) {
                for (String host : EurekaMark.hostsOf(instance.instance())) {
                    each.accept(Spellings.key(host));
                }
            }
        }
    }

    /** Call before each change of a service that is {@link #irregular}, or is about to be. */
    void irregularChange(ServiceKey service, boolean irregularAfterwards) {
        losing.accept(service);
        if (irregularAfterwards) {
            irregular.add(service);
        } else {
            irregular.remove(service);
        }
    }
}
