package io.registry.server.auth;

/**
 * Which callers must log in. Administration always requires a login.
 *
 * @param clients for the calls that client libraries need
 * @param operators for inspecting and changing services, instances and configuration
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
