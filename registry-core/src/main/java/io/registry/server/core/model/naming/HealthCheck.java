package io.registry.server.core.model.naming;

/**
 * The active health check of persistent instances. Path, headers and expected status apply to HTTP checks; other types
 * have an empty path and headers.
 */
public record HealthCheck(Type type, String path, String headers, int expectedCode) {

    /** In UTF-16 units; a common limit of web servers. */
    public static final int PATH_MAX = 2_048;

    /** In UTF-16 units; enough for a token and a few other headers. */
    public static final int HEADERS_MAX = 4_096;

    public enum Type {
        /** Connect to the port. */
        TCP,
        /** Request a path over HTTP. */
        HTTP,
        /** Accepted and reported for compatibility, but never run. */
        MYSQL,
        /** No check: health stays as registered or as set by an operator. */
        NONE
    }

    /** The default check. */
    public static final HealthCheck TCP = new HealthCheck(Type.TCP, "", "", 200);

    public static final HealthCheck NONE = new HealthCheck(Type.NONE, "", "", 200);
}
