package io.registry.server.http.servlet;

import java.util.List;

/**
 * A further HTTP port, which serves some prefixes of the routes to callers that do not know the server's context path.
 *
 * @param setting the name of the setting that holds the port
 * @param contextPath what callers put before a prefix on this port; empty, or a path without a trailing slash
 * @param prefixes the routes that are served, as they are mounted, such as {@code /eureka}
 */
public record ExtraPort(String setting, int port, String contextPath, List<String> prefixes) {

    public ExtraPort(String setting, int port, String contextPath, String... prefixes) {
        this(setting, port, contextPath, List.of(prefixes));
    }
}
