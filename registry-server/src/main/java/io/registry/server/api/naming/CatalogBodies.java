package io.registry.server.api.naming;

import io.registry.api.error.ErrorCode;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Renders services for the operator's lists and detail views. */
final class CatalogBodies {

    /** {@code triggerFlag} is {@code "true"} while the protection threshold is reached. */
    record ServiceSummary(
            String name,
            String groupName,
            int clusterCount,
            int ipCount,
            long healthyInstanceCount,
            String triggerFlag) {}

    private CatalogBodies() {}

    /** Returns a service, or rejects the call. */
    static ServiceView found(Discovery discovery, ServiceKey service) {
        ServiceView view = discovery.service(service);
        if (view == null) {
            throw Fault.restore(
                    ErrorCode.NOT_FOUND,
                    "service " + service.groupedName() + " is not found!",
                    Fault.kind(ErrorCode.SERVICE_NOT_FOUND));
        }
        return view;
    }

    static ServiceSummary summary(ServiceView view) {
        int all = view.instances().size();
        long healthy = view.instances().stream().filter(Instance::healthy).count();
        boolean isProtected = all > 0 && (float) healthy / all <= settings(view).protectThreshold();
        return new ServiceSummary(
                view.key().name(),
                view.key().group(),
                clusters(view).size(),
                all,
                healthy,
                String.valueOf(isProtected));
    }

    /** Returns the clusters that have instances. */
    static Set<String> clusters(ServiceView view) {
        Set<String> clusters = new LinkedHashSet<>();
        view.instances().forEach(instance -> clusters.add(instance.cluster()));
        return clusters;
    }

    /** Returns the instances of each cluster that has some. */
    static Map<String, List<Instance>> byCluster(ServiceView view) {
        Map<String, List<Instance>> byCluster = new LinkedHashMap<>();
        for (Instance instance : view.instances()) {
            byCluster
                    .computeIfAbsent(instance.cluster(), cluster -> new ArrayList<>())
                    .add(instance);
        }
        return byCluster;
    }

    /** Returns the protection threshold, widened without the decimal digits that a cast would add. */
    static double threshold(ServiceView view) {
        return Double.parseDouble(Float.toString(settings(view).protectThreshold()));
    }

    static Map<String, String> metadata(ServiceView view) {
        return settings(view).metadata();
    }

    static Selectors.SelectorBody selector(ServiceView view) {
        return Selectors.body(settings(view).selector());
    }

    private static ServiceMetadata settings(ServiceView view) {
        ServiceMetadata metadata = view.metadata();
        return metadata == null ? ServiceMetadata.plain(view.ephemeral()) : metadata;
    }
}
