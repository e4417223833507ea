package io.registry.server.metrics;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.outage.Outages;
import java.util.List;
import java.util.function.Consumer;

/** Counts the services that are down, and gives the oldest a series each, so that an alert can name them. */
public final class OutageMeters {

    /** Clients choose the names of services, so the series need a bound. The alert rules repeat it. */
    private static final int SERIES_MAX = 100;

    private OutageMeters() {}

    public static void bind(Outages outages, Meters meters) {
        meters.gauge("registry.services.down", () -> outages.current().size());
        Consumer<List<String[]>> named = meters.flags("registry.service.down");
        outages.onChange(() -> named.accept(outages.current().keySet().stream()
                .limit(SERIES_MAX)
                .map(OutageMeters::tags)
                .toList()));
    }

    /** On Kubernetes, Prometheus gives every target the labels {@code namespace} and {@code service}. */
    private static String[] tags(ServiceKey service) {
        return new String[] {
            "namespace_id", service.namespace(), "group_name", service.group(), "service_name", service.name()
        };
    }
}
