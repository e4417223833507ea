package io.registry.server.auth;

import org.jspecify.annotations.Nullable;

/**
 * Identifies callers by their credentials.
 *
 * <p><b>Threading</b>: thread-safe. Checking a token blocks only with {@link Credentials#mayBlock}. Checking a password
 * can block for seconds and must not run on the loop.
 */
@FunctionalInterface
public interface Authenticator {

    /**
     * Identifies a caller.
     *
     * @throws io.registry.api.error.RegistryException {@code OVER_LIMIT} after too many wrong passwords, {@code
     *     OVERLOADED} if too many checks are in progress, {@code NOT_READY} if a {@link LoginSource} cannot be asked
     */
    Identity identify(Credentials credentials);

    /** Returns what {@link #identify} would probably wait for, so that a burst of calls can queue without threads. */
    default Delay delayOf(Credentials credentials) {
        return Delay.NONE;
    }

    /** What the check of a password waits for. */
    enum Delay {
        NONE,
        COMPARISON,
        SOURCE
    }

    /**
     * The result of authentication.
     *
     * @param principal {@link Principal#ANONYMOUS} on failure
     * @param problem the error message for the caller; null on success
     * @param checked false if the server is starting or busy, or a login source is down
     */
    record Identity(Principal principal, @Nullable String problem, boolean checked) {

        public static Identity of(Principal principal) {
            return new Identity(principal, null, true);
        }

        public static Identity unknown(String problem) {
            return new Identity(Principal.ANONYMOUS, problem, true);
        }

        static Identity unchecked(String problem) {
            return new Identity(Principal.ANONYMOUS, problem, false);
        }
    }
}
