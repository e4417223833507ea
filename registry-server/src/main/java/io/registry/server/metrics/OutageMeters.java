package io.registry.server.metrics;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.outage.Outages;

/** Counts the services that are down, and gives the oldest a series each, so that an alert can name them. */
public final class OutageMeters {

    /** Clients choose the names of services, so the series need a bound. The alert rules repeat it. */
    private static final int SERIES_MAX = 100;

    private OutageMeters() {}

    public static void bind(Outages outages, Meters meters) {
        meters.gauge("registry.services.down", () -> outages.current().size());
        MultiGauge named = MultiGauge.builder("registry.service.down").register(meters.registry());
        outages.onChange(() -> named.register(outages.current().keySet().stream()
                .limit(SERIES_MAX)
                .map(service -> MultiGauge.Row.of(tags(service), 1))
                .toList()));
    }

    /** On Kubernetes, Prometheus gives every target the labels {@code namespace} and {@code service}. */
    private static Tags tags(ServiceKey service) {
        return Tags.of(
                "namespace_id", service.namespace(), "group_name", service.group(), "service_name", service.name());
    }
}
