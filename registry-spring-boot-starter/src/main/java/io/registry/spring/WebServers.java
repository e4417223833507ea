package io.registry.spring;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Reads the ports and metadata of the application's running web servers from the Spring environment.
 *
 * <p><b>Threading</b>: any thread.
 */
final class WebServers {

    /** The metadata key that marks an {@code https} instance. */
    static final String SECURE = "secure";

    /** The default actuator path, which consumers assume. */
    private static final String ACTUATOR = "/actuator";

    private final Environment environment;

    WebServers(Environment environment) {
        this.environment = environment;
    }

    /** Returns the main port, or a non-positive number if there is no web server. */
    int port() {
        return environment.getProperty("local.server.port", Integer.class, 0);
    }

    /** Whether the application serves through a server that it has not started, as a WAR does. */
    boolean areExternal() {
        return port() <= 0
                && environment.getProperty("server.port", Integer.class, 0) >= 0
                && environment instanceof ConfigurableEnvironment sources
                && sources.getPropertySources().contains("servletContextInitParams");
    }

    /** Returns the only address on which the main server listens, or null if it listens on all. */
    @Nullable
    InetAddress address() {
        InetAddress bound = Binder.get(environment)
                .bind("server.address", InetAddress.class)
                .orElse(null);
        return bound == null || bound.isAnyLocalAddress() ? null : bound;
    }

    /** Adds Spring Cloud's metadata for TLS and non-default management endpoints. Existing entries take precedence. */
    Map<String, String> describe(Map<String, String> metadata) {
        Map<String, String> all = new LinkedHashMap<>(metadata);
        if (speaksTls()) {
            all.putIfAbsent(SECURE, "true");
        }
        int management = environment.getProperty("local.management.port", Integer.class, 0);
        boolean apart = management > 0 && management != port();
        if (apart) {
            all.putIfAbsent("management.port", Integer.toString(management));
        }
        String path = environment.getProperty(apart ? "management.server.base-path" : "server.servlet.context-path", "")
                + environment.getProperty("management.endpoints.web.base-path", ACTUATOR);
        if (!path.equals(ACTUATOR)) {
            all.putIfAbsent("management.context-path", path);
        }
        return all;
    }

    private boolean speaksTls() {
        return Binder.get(environment)
                .bind("server.ssl", Bindable.mapOf(String.class, String.class))
                .map(settings -> !"false".equals(settings.get("enabled")))
                .orElse(false);
    }
}
