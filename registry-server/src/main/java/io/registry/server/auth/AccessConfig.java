package io.registry.server.auth;

/**
 * Which callers must log in. Administration always requires a login.
 *
 * @param clients for registration and discovery
 * @param operators for inspecting and changing services and instances
 * @param metrics for reading metrics
 */
public record AccessConfig(Login clients, Login operators, Login metrics) {

    public enum Login {
        /** No login is required. */
        OPEN,
        /** No login is required, but calls that {@link #REQUIRED} would deny are reported. */
        REPORT,
        /** A login is required, and the user's roles decide. */
        REQUIRED
    }
}
