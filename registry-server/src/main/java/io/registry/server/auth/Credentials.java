package io.registry.server.auth;

import org.jspecify.annotations.Nullable;

/**
 * The credentials that a call carries; absent parts are null.
 *
 * @param address the remote address of the connection
 * @param mayBlock whether the calling thread may wait for a {@link LoginSource}
 */
public record Credentials(
        @Nullable String token,
        @Nullable String user,
        @Nullable String password,
        String address,
        boolean mayBlock) {

    private static final String BEARER = "Bearer ";

    /** Creates credentials for a thread that may block, as checking a password does. */
    public Credentials(@Nullable String token, @Nullable String user, @Nullable String password, String address) {
        this(token, user, password, address, true);
    }

    /** Returns credentials whose check never blocks. */
    public static Credentials of(@Nullable String token, String address) {
        return new Credentials(token, null, null, address, false);
    }

    /** Returns the bearer token of an {@code Authorization} header (RFC 6750), or null. */
    public static @Nullable String bearer(@Nullable String header) {
        return header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? header.substring(BEARER.length()).trim()
                : null;
    }

    @Override
    public String toString() {
        return "Credentials[" + user + ", ***, " + address + "]";
    }
}
