package io.registry.server.auth;

import io.registry.server.core.event.Origin;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that a call carries; absent parts are null.
 *
 * @param address the remote address of the connection
 * @param mayBlock whether the calling thread may wait for a {@link LoginSource}
 * @param ofClient whether the call needs only the rights of a client, which outlast the outage of a source
 */
public record Credentials(
        @Nullable String token,
        @Nullable String user,
        @Nullable String password,
        String address,
        boolean mayBlock,
        Origin.Protocol protocol,
        boolean ofClient) {

    private static final String BEARER = "Bearer ";

    /** Creates credentials for a thread that may block, as checking a password does. */
    public Credentials(@Nullable String token, @Nullable String user, @Nullable String password, String address) {
        this(token, user, password, address, true, Origin.Protocol.HTTP, false);
    }

    /** Returns credentials whose check never blocks. */
    public static Credentials of(@Nullable String token, String address) {
        return new Credentials(token, null, null, address, false, Origin.Protocol.HTTP, false);
    }

    Credentials forCall(Origin.Protocol over, Rule rule) {
        return new Credentials(token, user, password, address, mayBlock, over, rule.need() == Rule.Need.CLIENT);
    }

    Origin origin() {
        return Origin.of(protocol, address);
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
