package io.registry.server.metrics;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.registry.server.auth.Resource;
import java.util.Objects;
import java.util.function.Predicate;

/** Leaves out of a scrape the series of the services that its caller may not see. Thread-safe. */
public final class VisibleSeries extends PrometheusRegistry {

    private final Predicate<Resource> visible;

    /** {@code visible} is asked on the thread of the scrape. */
    public VisibleSeries(Predicate<Resource> visible) {
        this.visible = visible;
    }

    @Override
    public MetricSnapshots scrape() {
        return filter(super.scrape());
    }

    @Override
    public MetricSnapshots scrape(Predicate<String> includedNames) {
        return filter(super.scrape(includedNames));
    }

    private MetricSnapshots filter(MetricSnapshots all) {
        return new MetricSnapshots(all.stream().map(this::filter).toList());
    }

    private MetricSnapshot filter(MetricSnapshot metric) {
        return metric instanceof GaugeSnapshot gauge
                ? new GaugeSnapshot(
                        gauge.getMetadata(),
                        gauge.getDataPoints().stream()
                                .filter(series -> isVisible(series.getLabels()))
                                .toList())
                : metric;
    }

    private boolean isVisible(Labels labels) {
        String service = labels.get(OutageMeters.SERVICE);
        return service == null
                || visible.test(new Resource(
                        Objects.requireNonNull(labels.get(OutageMeters.NAMESPACE)),
                        Objects.requireNonNull(labels.get(OutageMeters.GROUP)),
                        service));
    }
}
