package io.registry.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Sets defaults of Spring Cloud and the actuator that suit this client. The application's own settings take precedence.
 *
 * <p>{@code DiscoveryLocatorProperties} is never refreshable, because Gateway 5.0.3 would drop the predicates of
 * discovery routes on {@code /actuator/refresh}.
 */
public final class SpringCloudDefaults implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    /** The client's cache is updated by push. The load balancer's cache would keep removed instances for up to 35 s. */
    private static final String LOAD_BALANCER_CACHE = "spring.cloud.loadbalancer.cache.enabled";

    /** For each called service, it warns that there is no such cache, even if that is turned off. */
    private static final String SUPPLIER_BUILDER =
            "org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder";

    /** The gateway enables this filter if it finds any gRPC classes, then fails to start without grpc-netty. */
    private static final String GATEWAY_GRPC = "spring.cloud.gateway.server.webflux.filter.json-to-grpc.enabled";

    /** A probe of the whole health would also wait for the database, and one of liveness would restart in an outage. */
    private static final String STARTUP_GROUP = "management.endpoint.health.group.startup.include";

    private static final String NEVER_REFRESHABLE = "spring.cloud.refresh.never-refreshable";
    /** Spring Cloud's own default for that. */
    private static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";
    /** Spring Cloud's refresh drops its predicates, after which each discovery route matches every request. */
    private static final String LOCATOR = "org.springframework.cloud.gateway.discovery.DiscoveryLocatorProperties";

    /** For Spring. */
    public SpringCloudDefaults() {}

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        Map<String, Object> defaults = new LinkedHashMap<>();
        if (environment.getProperty("registry.client.enabled", Boolean.class, true)) {
            defaults.put(LOAD_BALANCER_CACHE, false);
            if (environment.getProperty("registry.health.require-registration", Boolean.class, false)) {
                defaults.put(STARTUP_GROUP, "registry");
            }
        }
        if (!ClassUtils.isPresent("io.grpc.netty.NettyChannelBuilder", context.getClassLoader())) {
            defaults.put(GATEWAY_GRPC, false);
        }
        if (ClassUtils.isPresent(LOCATOR, context.getClassLoader())) {
            defaults.put(NEVER_REFRESHABLE, HIKARI + "," + LOCATOR);
        }
        defaults.keySet().removeIf(environment::containsProperty);
        environment.getPropertySources().addLast(new MapPropertySource("registry", defaults));
        if (!environment.getProperty(LOAD_BALANCER_CACHE, Boolean.class, true)
                && ClassUtils.isPresent(SUPPLIER_BUILDER, context.getClassLoader())) {
            silence(LoggingSystem.get(Objects.requireNonNull(context.getClassLoader())), SUPPLIER_BUILDER);
        }
    }

    /** The levels of the environment are set by now, so a default property would come too late. */
    private static void silence(LoggingSystem logging, String logger) {
        LoggerConfiguration set = logging.getLoggerConfiguration(logger);
        if (set == null || set.getConfiguredLevel() == null) {
            logging.setLogLevel(logger, LogLevel.ERROR);
        }
    }
}
