package io.registry.server.auth;

import io.registry.server.core.event.Origin;
import io.registry.server.core.model.account.ApiToken;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The identity behind an action, on the member that receives the call and on those that execute it.
 *
 * @param name the user name or node id; empty if anonymous
 * @param token the API token that the user acts through, if any
 * @param roles those that the credential itself proves, in place of the stored roles from groups; otherwise null
 * @param provenUntilMillis when that credential expires; otherwise {@link #NO_END}
 */
public record Principal(
        Kind kind,
        String name,
        @Nullable Token token,
        @Nullable Set<String> roles,
        long provenUntilMillis) {

    public static final long NO_END = Long.MAX_VALUE;

    public static final Principal ANONYMOUS = new Principal(Kind.ANONYMOUS, "", null, null, NO_END);

    public enum Kind {
        ANONYMOUS,
        /** An authenticated user. */
        USER,
        /** A cluster member that acts on its own. */
        NODE
    }

    public record Token(String id, String name, boolean readOnly) {}

    public static Principal of(ApiToken token) {
        return new Principal(
                Kind.USER, token.user(), new Token(token.id(), token.name(), token.readOnly()), null, NO_END);
    }

    public static Principal user(String name) {
        return new Principal(Kind.USER, name, null, null, NO_END);
    }

    public static Principal node(String id) {
        return new Principal(Kind.NODE, id, null, null, NO_END);
    }

    /** Returns an external user who has these roles until a time, and needs no stored account. */
    public Principal withRoles(Set<String> proven, long untilMillis) {
        return new Principal(kind, name, token, Set.copyOf(proven), untilMillis);
    }

    public boolean isReadOnly() {
        return token != null && token.readOnly();
    }

    /** Returns the name for the audit log and the history. */
    public String label() {
        return token == null ? name : Origin.label(name, token.name());
    }

    /** Returns whether the caller is authenticated. */
    public boolean isKnown() {
        return kind != Kind.ANONYMOUS;
    }
}
