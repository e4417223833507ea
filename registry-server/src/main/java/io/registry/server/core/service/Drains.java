package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.server.core.persistent.Drain;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An immutable set of drains, indexed by address. */
public final class Drains {

    static final Drains NONE = new Drains(List.of());

    private final List<Drain> all;
    private final Map<String, Map<Integer, Drain>> byIpAndPort = new HashMap<>();

    public Drains(List<Drain> drains) {
        all = List.copyOf(drains);
        for (Drain drain : all) {
            for (Drain.Address address : drain.addresses()) {
                byIpAndPort
                        .computeIfAbsent(address.ip(), ip -> new HashMap<>(2))
                        .merge(address.port(), drain, Drains::later);
            }
        }
    }

    public List<Drain> all() {
        return all;
    }

    /** Returns the drain that covers an address, or null. Of several, returns the one that ends last. */
    public @Nullable Drain at(String ip, int port) {
        Map<Integer, Drain> byPort = byIpAndPort.get(ip);
        if (byPort == null) {
            return null;
        }
        Drain host = byPort.get(Drain.Address.ALL_PORTS);
        Drain exact = byPort.get(port);
        if (host == null) {
            return exact;
        }
        return exact == null ? host : later(host, exact);
    }

    public boolean covers(Instance instance) {
        return !all.isEmpty() && at(instance.ip(), instance.port()) != null;
    }

    private static Drain later(Drain first, Drain second) {
        return second.endMillis() > first.endMillis() ? second : first;
    }
}
