package io.registry.server.http.servlet;

/**
 * A further HTTP port, which serves one prefix of the routes to callers that do not know the server's context path.
 *
 * @param setting the name of the setting that holds the port
 * @param contextPath what callers put before the prefix on this port; empty, or a path without a trailing slash
 * @param prefix the routes that are served, as they are mounted, such as {@code /eureka}
 */
public record ExtraPort(String setting, int port, String contextPath, String prefix) {}
