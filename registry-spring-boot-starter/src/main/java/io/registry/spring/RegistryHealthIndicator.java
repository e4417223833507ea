package io.registry.spring;

import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Reports UP if a server is connected, has acknowledged all registrations and subscriptions, and did not reject the
 * last listing of services, and no imported entry is held back. Otherwise it reports
 * {@code registry.health.failure-status}.
 */
public final class RegistryHealthIndicator extends AbstractHealthIndicator {

    private final HealthCheck check;

    RegistryHealthIndicator(HealthCheck check) {
        super("the state of the registry client is not known");
        this.check = check;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        HealthCheck.Result result = check.run();
        builder.status(result.status()).withDetails(result.details());
    }
}
