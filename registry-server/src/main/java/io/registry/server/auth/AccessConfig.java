package io.registry.server.auth;

/**
 * Who has to log in. Whoever administers always has to.
 *
 * @param clients whether clients have to
 * @param operators whether those have to who look after services and instances, or look at them
 * @param metrics whether those have to who read figures
 */
public record AccessConfig(Login clients, Login operators, Login metrics) {

    /** Whether somebody has to log in. */
    public enum Login {
        /** They need not. */
        OPEN,
        /** They need not, but it is noted who would be refused if they had to. */
        REPORT,
        /** They have to, and may do what their roles allow. */
        REQUIRED
    }
}
