package io.registry.server.metrics;

import io.registry.api.model.ServiceKey;
import io.registry.server.diagnostics.SickInstance;
import io.registry.server.diagnostics.SickService;
import io.registry.server.diagnostics.SickWatch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Counts the instances that have been sick for a minute, and gives some a series each, so that an alert can name them. A
 * series keeps the cause that it began with, since a cause that changes would make ever new series and alerts.
 *
 * <p><b>Threading</b>: on the loop.
 */
public final class SickMeters {

    /** Clients choose the names and addresses, so the series need bounds. The alert rules repeat them. */
    private static final int SERIES_MAX = 100;

    private static final int SERIES_OF_SERVICE_MAX = 10;

    private record Series(ServiceKey service, String address, boolean allSick) {}

    private final SickWatch sick;
    private final Consumer<List<String[]>> named;
    private Map<Series, String[]> tags = Map.of();

    private SickMeters(SickWatch sick, Consumer<List<String[]>> named) {
        this.sick = sick;
        this.named = named;
    }

    public static void bind(SickWatch sick, Meters meters) {
        meters.gauge(
                "registry.instances.sick",
                "Instances that have been sick for a minute, by their own word, a check or the reports of consumers.",
                () -> sick.current().values().stream()
                        .flatMap(service -> service.instances().values().stream())
                        .filter(SickInstance::lasting)
                        .count());
        Consumer<List<String[]>> named = meters.flags(
                "registry.instance.sick",
                "1 for each instance that has been sick for a minute, for up to 10 of a service and 100 in all.");
        sick.onRound(new SickMeters(sick, named)::update);
    }

    private void update() {
        Map<Series, String[]> next = new LinkedHashMap<>();
        for (SickService service : sick.current().values()) {
            service.worstFirst().stream()
                    .filter(SickInstance::lasting)
                    .limit(Math.min(SERIES_OF_SERVICE_MAX, SERIES_MAX - next.size()))
                    .forEach(instance -> {
                        Series series = new Series(service.key(), instance.address(), service.allSick());
                        next.put(series, tags.getOrDefault(series, tags(series, instance.diagnosis())));
                    });
        }
        tags = next;
        named.accept(List.copyOf(next.values()));
    }

    private static String[] tags(Series series, SickInstance.Diagnosis diagnosis) {
        return new String[] {
            OutageMeters.NAMESPACE,
            series.service().namespace(),
            OutageMeters.GROUP,
            series.service().group(),
            OutageMeters.SERVICE,
            series.service().name(),
            "address",
            series.address(),
            "source",
            diagnosis.source().toString(),
            "cause",
            diagnosis.cause(),
            "all_sick",
            String.valueOf(series.allSick())
        };
    }
}
