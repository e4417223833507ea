package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Rule;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes calls, applies the cross-site checks, and reports denials to the listener.
 *
 * <p><b>Threading</b>: stateless.
 */
public record AuthFilter(Guard guard, CallListener listener, CrossSiteCheck crossSite) {

    /**
     * Authorizes a call.
     *
     * @throws RegistryException if the password cannot be checked right now
     */
    AccessPolicy.Decision decide(Access access, HttpCall call) {
        try {
            AccessPolicy.Decision decision = evaluate(access, call);
            String why = decision.refusal();
            if (why != null) {
                listener.refused(call.by(decision.principal()), guard.claimedUser(access, call), why);
            }
            return decision;
        } catch (RegistryException e) {
            String why = undecided(e.code());
            if (why != null) {
                listener.refused(call, guard.claimedUser(access, call), why);
            }
            throw e;
        }
    }

    private AccessPolicy.Decision evaluate(Access access, HttpCall call) {
        Rule rule = access.rule(call);
        String foreign = crossSite.refusalOfSite(rule, call);
        if (foreign != null) {
            return guard.refuse(Principal.ANONYMOUS, foreign);
        }
        AccessPolicy.Decision decision = guard.decide(access, call);
        if (!decision.allowed() || decision.principal().isKnown()) {
            return decision;
        }
        String unsafe = crossSite.refusalOfHost(rule, call);
        return unsafe == null ? decision : guard.refuse(decision.principal(), unsafe);
    }

    /**
     * Returns why a password was not checked, or null for other errors. The text is constant, so that the audit log can
     * aggregate it.
     */
    public static @Nullable String undecided(ErrorCode code) {
        return switch (code) {
            case OVER_LIMIT -> "too many failed logins";
            case OVERLOADED -> "too many logins in progress";
            default -> null;
        };
    }
}
