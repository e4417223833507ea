package io.registry.server.eureka;

import io.registry.api.model.Instance;
import io.registry.api.text.Hosts;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The URLs of an instance of another protocol, which registers none. Spring Boot Admin fails on an instance without a
 * health check, so that is assumed to be an actuator's.
 *
 * <p>The home page is the instance's address. The metadata {@code management.port}, {@code management.context-path} and
 * {@code management.endpoints.web.base-path} adjust the URL of the health check.
 */
final class DerivedUrls {

    /** Spring Cloud Alibaba registers these three if the actuator has a port of its own. */
    private static final String PORT = "management.port";

    private static final String CONTEXT_PATH = "management.context-path";
    private static final String BASE_PATH = "management.endpoints.web.base-path";

    /** A path that leaves the URL valid, and its host as it is. */
    private static final Pattern PATH = Pattern.compile("/[\\w./~-]*");

    private DerivedUrls() {}

    static String homePage(Instance instance, boolean secure) {
        return origin(instance.ip(), instance.port(), secure) + "/";
    }

    static String healthCheck(Instance instance, boolean secure) {
        Map<String, String> metadata = instance.metadata();
        long port = StoredFields.natural(metadata.get(PORT));
        return origin(instance.ip(), port > 0 && port <= StoredFields.PORT_MAX ? port : instance.port(), secure)
                + path(metadata, CONTEXT_PATH, "")
                + path(metadata, BASE_PATH, "/actuator")
                + "/health";
    }

    private static String origin(String host, long port, boolean secure) {
        return (secure ? "https://" : "http://") + Hosts.bracketed(host) + ":" + port;
    }

    private static String path(Map<String, String> metadata, String key, String otherwise) {
        String path = metadata.getOrDefault(key, "");
        if (!PATH.matcher(path).matches()) {
            return otherwise;
        }
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }
}
