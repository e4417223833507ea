package io.registry.server.auth;

import org.jspecify.annotations.Nullable;

/**
 * The credentials that a call carries; absent parts are null.
 *
 * @param address the remote address of the connection
 */
public record Credentials(
        @Nullable String token,
        @Nullable String user,
        @Nullable String password,
        String address) {

    private static final String BEARER = "Bearer ";

    public static Credentials of(@Nullable String token, String address) {
        return new Credentials(token, null, null, address);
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
