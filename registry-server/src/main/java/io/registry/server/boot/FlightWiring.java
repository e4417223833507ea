package io.registry.server.boot;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.registry.server.audit.AuditLog;
import io.registry.server.diagnostics.DeniedCalls;
import io.registry.server.http.CallListener;
import io.registry.server.http.admin.AuditFilter;
import io.registry.server.http.admin.AuditRoutes;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Builds what records who did what. */
@Configuration(proxyBeanMethods = false)
public class FlightWiring {

    @Bean(destroyMethod = "")
    AuditLog flightRecorder(RegistryProperties properties, SystemClock clock, NodeThreads threads) {
        return new AuditLog(properties.flight(), clock::wallMillis, threads.recorder());
    }

    @Bean
    CallListener callWitness(AuditLog recorder, DeniedCalls refused) {
        return new AuditFilter(recorder.andThen(refused));
    }

    @Bean
    AuditRoutes flightRoutes(AuditLog recorder) {
        return new AuditRoutes(recorder);
    }

    @Bean
    MeterBinder flightMeters(AuditLog recorder) {
        return meters -> {
            FunctionCounter.builder("registry.flight.recorder.entries", recorder, AuditLog::recorded)
                    .register(meters);
            recorder.dropped()
                    .forEach((reason, count) -> FunctionCounter.builder(
                                    "registry.flight.recorder.dropped", count, LongAdder::sum)
                            .tag("reason", reason)
                            .register(meters));
            Gauge.builder("registry.flight.recorder.waiting", recorder, AuditLog::waiting)
                    .register(meters);
            Gauge.builder("registry.flight.recorder.bytes", recorder, AuditLog::bytes)
                    .register(meters);
        };
    }
}
