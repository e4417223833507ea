package io.registry.server.auth;

import io.registry.server.core.event.Origin;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The identity behind an action.
 *
 * @param name the user name; empty if anonymous
 * @param token the API token that the user acts through, if any
 * @param proof for the login or JWT of an external user; otherwise null
 */
public record Principal(
        String name, @Nullable Token token, @Nullable Proof proof) {

    public static final long NO_END = Long.MAX_VALUE;

    public static final Principal ANONYMOUS = new Principal("", null, null);

    public record Token(String id, String name, boolean readOnly) {}

    /**
     * What a {@link LoginSource} has confirmed.
     *
     * @param ids all by which the source has named the user
     * @param roles those of a JWT, in place of the stored roles from groups; null for a login
     * @param issuedMillis the earliest time at which a JWT may have been issued; 0 if unknown
     */
    public record Proof(
            String source, List<String> ids, @Nullable Set<String> roles, long issuedMillis, long untilMillis) {}

    /** Returns a user who has logged in. The end of the login counts only for an external one. */
    static Principal of(Account account, long untilMillis) {
        Account.External external = account.external();
        return external == null
                ? user(account.name())
                : proven(account.name(), new Proof(external.source(), List.of(external.id()), null, 0, untilMillis));
    }

    public static Principal of(ApiToken token) {
        return new Principal(token.user(), new Token(token.id(), token.name(), token.readOnly()), null);
    }

    public static Principal user(String name) {
        return new Principal(name, null, null);
    }

    public static Principal proven(String name, Proof proof) {
        return new Principal(name, null, proof);
    }

    /** Returns the roles of a JWT, which needs no stored account; null for other callers. */
    public @Nullable Set<String> roles() {
        return proof == null ? null : proof.roles();
    }

    public long provenUntilMillis() {
        return proof == null ? NO_END : proof.untilMillis();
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
        return !equals(ANONYMOUS);
    }
}
