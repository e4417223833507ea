package io.registry.client.outlier;

import io.registry.api.model.ServiceKey;
import io.registry.api.select.Outliers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outliers of all services that are called through one connection. Every provider that is set aside or taken back
 * passes through here, whichever library has made the calls.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class AvoidedProviders {

    private static final Logger log = LoggerFactory.getLogger(AvoidedProviders.class);

    private record Changes(ServiceKey service, AtomicInteger aside, AvoidanceReports reports)
            implements OutlierDetector.Listener {

        @Override
        public void setAside(String address, String cause) {
            aside.incrementAndGet();
            reports.failed(service, address, cause);
            log.warn(
                    "provider set aside until trial calls succeed: service={} address={} cause={}",
                    service.groupedName(),
                    address,
                    cause);
        }

        @Override
        public void failedTrial(String address, String cause) {
            reports.failed(service, address, cause);
        }

        @Override
        public void takenBack(String address, String reason) {
            aside.decrementAndGet();
            reports.takenBack(service, address);
            log.info("provider taken back: service={} address={} reason={}", service.groupedName(), address, reason);
        }
    }

    private final LongSupplier clockNanos;
    private final DoubleSupplier random;
    private final AvoidanceReports reports;

    /** One entry for each service that the application calls. */
    private final Map<ServiceKey, Outliers> services = new ConcurrentHashMap<>();

    private final AtomicInteger aside = new AtomicInteger();

    public AvoidedProviders(LongSupplier clockNanos, DoubleSupplier random, AvoidanceReports reports) {
        this.clockNanos = clockNanos;
        this.random = random;
        this.reports = reports;
    }

    /** Returns the outliers of a service, which are always the same object. */
    public Outliers of(ServiceKey service) {
        Outliers known = services.get(service);
        return known != null
                ? known
                : services.computeIfAbsent(
                        service, key -> new OutlierDetector(clockNanos, random, new Changes(key, aside, reports)));
    }

    /** Returns whether a provider of any service is set aside. */
    public boolean any() {
        return aside.get() > 0;
    }
}
