package io.registry.spring;

import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.spring.internal.config.ImportStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Computes the client's health without the types of either Spring Boot generation.
 *
 * <p><b>Threading</b>: any thread; does not contact the registry.
 */
final class HealthCheck {

    record Result(String status, Map<String, Object> details) {}

    private final NamingService naming;
    private final HealthProperties settings;
    private final ObjectProvider<ServiceNames> services;
    private final ObjectProvider<ImportStatus> imports;
    private final ObjectProvider<Registration> registration;

    HealthCheck(
            NamingService naming,
            HealthProperties settings,
            ObjectProvider<ServiceNames> services,
            ObjectProvider<ImportStatus> imports,
            ObjectProvider<Registration> registration) {
        this.registration = registration;
        this.imports = imports;
        this.naming = naming;
        this.settings = settings;
        this.services = services;
    }

    Result run() {
        ClientStatus status = naming.status();
        ServiceNames names = services.getIfAvailable();
        String listing = names == null ? null : names.rejection();
        Map<String, String> refused = new TreeMap<>(status.refused());
        if (listing != null) {
            refused.put("list of services", listing);
        }
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("state", status.state());
        details.put("server", status.server());
        details.put("registered", status.registered() + " of " + status.registrations());
        details.put("subscribed", status.subscribed() + " of " + status.subscriptions());
        if (!refused.isEmpty()) {
            details.put("refused", refused);
        }
        imports.ifAvailable(entries -> details.putAll(entries.details()));
        Registration own = registration.getIfAvailable();
        String unregistered = own == null ? null : own.whyNeverRegistered(status);
        boolean failsStartup = unregistered != null && settings.requireRegistration();
        // A mock answers null.
        String outage = Objects.requireNonNullElse(naming.connectionFailure(), "");
        if (!outage.isEmpty()) {
            details.put("cause", outage);
        } else if (unregistered != null && (failsStartup || !status.healthy())) {
            details.put("cause", unregistered);
        }
        if (failsStartup) {
            return new Result("DOWN", details);
        }
        if (!status.healthy() || listing != null) {
            return new Result(settings.failureStatus(), details);
        }
        // Never the failure status: one bad edit would take all instances of the application out of service.
        return new Result(details.containsKey(ImportStatus.HELD_BACK) ? "DEGRADED" : "UP", details);
    }
}
