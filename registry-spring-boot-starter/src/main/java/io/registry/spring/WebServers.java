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
        return port() <= 0 && environment.getProperty("server.port", Integer.class, 0) >= 0 && hasServlets();
    }

    private boolean hasServlets() {
        return environment instanceof ConfigurableEnvironment sources
                && sources.getPropertySources().contains("servletContextInitParams");
    }

    /** Returns the address on which the main server listens, if one is set. */
    @Nullable
    InetAddress address() {
        return Binder.get(environment).bind("server.address", InetAddress.class).orElse(null);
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
        String path = (apart ? environment.getProperty("management.server.base-path", "") : basePath())
                + environment.getProperty("management.endpoints.web.base-path", ACTUATOR);
        if (!path.equals(ACTUATOR)) {
            all.putIfAbsent("management.context-path", path);
        }
        return all;
    }

    /** Each kind of server ignores the other's setting. WebFlux adds a missing slash, and drops one at the end. */
    private String basePath() {
        if (hasServlets()) {
            return environment.getProperty("server.servlet.context-path", "");
        }
        String path = environment.getProperty("spring.webflux.base-path", "").strip();
        return (path.startsWith("/") ? path : "/" + path).replaceFirst("/$", "");
    }

    private boolean speaksTls() {
        return Binder.get(environment)
                .bind("server.ssl", Bindable.mapOf(String.class, String.class))
                .map(settings -> !"false".equals(settings.get("enabled")))
                .orElse(false);
    }
}
