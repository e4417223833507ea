package io.registry.server.cli.shell;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.remote.Credentials;

/**
 * The token that {@code login} has stored.
 *
 * @param expiresAtMillis 0 if only the server knows
 */
public record RememberedLogin(String user, String token, long expiresAtMillis) {

    /**
     * Fails if it has expired, since a server that needs no login would record a write without its author.
     *
     * @param renewal the command that logs in again
     */
    Credentials credentials(Terminal terminal, String renewal) throws CommandFailure {
        String advice = " (expected: a new one from \"" + renewal + "\")";
        if (hasExpired(terminal)) {
            throw new CommandFailure("the login of " + user + " expired at " + Table.time(expiresAtMillis) + advice);
        }
        return new Credentials() {
            @Override
            public String authorization() {
                return "Bearer " + token;
            }

            @Override
            public String explain(String denial) {
                return denial.startsWith(AccessPolicy.NOT_ALLOWED)
                        ? denial
                        : "the login of " + user + " has ended: " + denial + advice;
            }
        };
    }

    public boolean hasExpired(Terminal terminal) {
        return expiresAtMillis != 0 && terminal.wallMillis() >= expiresAtMillis;
    }

    @Override
    public String toString() {
        return user;
    }
}
