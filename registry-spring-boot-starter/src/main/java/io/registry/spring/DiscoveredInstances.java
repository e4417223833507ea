package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.api.model.ServicePage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Adapts the registry to Spring Cloud's types. The first lookup of a service subscribes to it, so later lookups read
 * the cache.
 *
 * <p><b>Threading</b>: any thread. The first lookup of a service blocks, as does every listing of services.
 */
final class DiscoveredInstances {

    static final String WEIGHT = "registry.weight";

    /** Spring Cloud's weight key, which takes integers only. */
    static final String WHOLE_WEIGHT = "weight";

    static final String CLUSTER = "registry.cluster";

    private static final int PAGE = 500;

    /** Scales all weights of a service if any is fractional. */
    private static final int FRACTIONS = 100;

    private final NamingService naming;
    private final String group;
    private final Heartbeat heartbeat;

    DiscoveredInstances(NamingService naming, String group, Heartbeat heartbeat) {
        this.naming = naming;
        this.group = group;
        this.heartbeat = heartbeat;
    }

    List<ServiceInstance> instances(String service) {
        List<Instance> usable = naming.selectInstances(service, group, true);
        heartbeat.follow(service);
        boolean whole = usable.stream().allMatch(instance -> instance.weight() == Math.rint(instance.weight()));
        List<ServiceInstance> found = new ArrayList<>();
        for (Instance instance : usable) {
            found.add(shown(service, instance, whole ? 1 : FRACTIONS));
        }
        return found;
    }

    List<String> services() {
        heartbeat.followAll();
        List<String> found = new ArrayList<>();
        ServicePage page;
        int number = 1;
        do {
            page = naming.getServicesOfServer(number++, PAGE, group);
            found.addAll(page.names());
        } while (page.names().size() == PAGE);
        return found;
    }

    /** Fails if no server is reached. */
    void probe() {
        naming.getServicesOfServer(1, 1, group);
    }

    private static ServiceInstance shown(String service, Instance instance, int scale) {
        Map<String, String> metadata = new LinkedHashMap<>(instance.metadata());
        metadata.put(WEIGHT, Double.toString(instance.weight()));
        metadata.put(CLUSTER, instance.cluster());
        metadata.putIfAbsent(WHOLE_WEIGHT, Long.toString(Math.max(1, Math.round(instance.weight() * scale))));
        return new KnownInstance(
                instance.id().isEmpty() ? instance.address() : instance.id(),
                service,
                instance.ip(),
                instance.port(),
                metadata);
    }
}
