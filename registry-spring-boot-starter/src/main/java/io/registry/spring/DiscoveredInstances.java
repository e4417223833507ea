package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.select.InstanceSelector;
import io.registry.api.select.Outliers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.util.ClassUtils;

/**
 * Looks up instances as Spring Cloud's types. The first lookup of a service subscribes to it; later lookups read the
 * client's cache, whose lists are converted once per change. Callers share the result until one of them modifies an
 * instance; from then on, each lookup of that service gets instances of its own.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
final class DiscoveredInstances {

    private static final Logger log = LoggerFactory.getLogger(DiscoveredInstances.class);

    static final String WEIGHT = "registry.weight";

    /** Spring Cloud's weight key, which takes integers only. */
    static final String WHOLE_WEIGHT = "weight";

    static final String CLUSTER = "registry.cluster";

    /** Scales all weights of a service if any is fractional. */
    private static final int FRACTIONS = 100;

    private static final boolean IN_GATEWAY = ClassUtils.isPresent(
            "org.springframework.cloud.gateway.route.Route", DiscoveredInstances.class.getClassLoader());

    private record Conversion(List<Instance> source, List<ServiceInstance> result) {}

    private final NamingService naming;
    private final String group;
    private final Heartbeat heartbeat;
    private final WebPorts webPorts = new WebPorts();

    /** One entry for each list in the client's cache that the application has looked up. */
    private final Map<String, Conversion> conversions = new ConcurrentHashMap<>();

    /** The services whose instances the application modifies. */
    private final Set<String> modified = ConcurrentHashMap.newKeySet();

    DiscoveredInstances(NamingService naming, String group, Heartbeat heartbeat) {
        this.naming = naming;
        this.group = group;
        this.heartbeat = heartbeat;
    }

    /** Returns the usable instances as an unmodifiable list. The future is already complete if they are cached. */
    CompletableFuture<List<ServiceInstance>> of(String service) {
        return AsyncCalls.instances(naming, service, group)
                .whenComplete((all, failure) -> {
                    // After a timeout, too: the event tells the application that the list has arrived.
                    if (!Stages.isRejection(failure)) {
                        heartbeat.follow(service);
                    }
                })
                .thenApply(all -> converted(service, all))
                .toCompletableFuture();
    }

    Outliers outliers(String service) {
        try {
            // A mock in an application's test answers with null.
            return Objects.requireNonNullElse(naming.outliers(service, group), Outliers.none());
        } catch (RegistryException e) {
            // No service of the registry has such a name. A lookup says so, and another discovery client may know it.
            return Outliers.none();
        }
    }

    /** Threads that race may store an outdated conversion, which the next lookup replaces. */
    @SuppressWarnings("ReferenceEquality") // the client returns the same object until the service changes
    private List<ServiceInstance> converted(String service, List<Instance> all) {
        if (modified.contains(service)) {
            conversions.remove(service);
            return convert(service, all);
        }
        Conversion known = conversions.get(service);
        if (known == null || known.source() != all) {
            known = new Conversion(all, convert(service, all));
            Conversion before = conversions.put(service, known);
            if (known.result().isEmpty() && (before == null || !before.result().isEmpty())) {
                // Spring Cloud's own error names only the service.
                log.warn("no usable instance: service={} group={} namespace={}", service, group, naming.namespace());
            }
        }
        return known.result();
    }

    private List<ServiceInstance> convert(String service, List<Instance> all) {
        List<Instance> usable = InstanceSelector.healthy().select(webPorts.among(service, all));
        boolean whole = usable.stream().allMatch(instance -> instance.weight() == Math.rint(instance.weight()));
        return usable.stream()
                .map(instance -> toServiceInstance(service, instance, whole ? 1 : FRACTIONS))
                .toList();
    }

    private ServiceInstance toServiceInstance(String service, Instance instance, int scale) {
        Map<String, String> metadata = new LinkedHashMap<>(instance.metadata());
        if (IN_GATEWAY) {
            // A discovery route copies the metadata. A text under this key would cost all routes their CORS settings.
            metadata.remove("cors");
        }
        metadata.put(WEIGHT, Double.toString(instance.weight()));
        metadata.put(CLUSTER, instance.cluster());
        metadata.putIfAbsent(WHOLE_WEIGHT, Long.toString(Math.max(1, Math.round(instance.weight() * scale))));
        return new ObservedInstance(
                instance.id().isEmpty() ? instance.address() : instance.id(),
                service,
                instance,
                metadata,
                () -> modified.add(service));
    }
}
