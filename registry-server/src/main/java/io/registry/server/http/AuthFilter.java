package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Rule;
import io.registry.server.core.model.Fault;

/**
 * Authorizes calls and applies the cross-site checks. Every denial goes through the guard, which counts and audits it.
 *
 * <p><b>Threading</b>: stateless.
 */
public record AuthFilter(Guard guard, CallListener listener, CrossSiteCheck crossSite) {

    /**
     * Authorizes a call.
     *
     * @throws RegistryException if the password cannot be checked right now
     */
    public AccessPolicy.Decision decide(Access access, HttpCall call) {
        Rule rule = access.rule(call);
        String foreign = crossSite.refusalOfSite(rule, call);
        if (foreign != null) {
            return guard.deny(rule, call, foreign);
        }
        AccessPolicy.Decision decision = guard.decide(access, call);
        if (!decision.allowed() || decision.principal().isKnown()) {
            return decision;
        }
        String unsafe = crossSite.refusalOfHost(rule, call);
        return unsafe == null ? decision : guard.deny(rule, call, unsafe).because(Fault.UNKNOWN_HOST);
    }

    /** Records that a CORS preflight was denied. Its parameters are not read. */
    public void deniedPreflight(String path, HttpCall.Headers headers, String address, String why) {
        guard.deny(Rule.OPEN, new HttpCall("OPTIONS", path, Params.parse(null, new byte[0]), headers, address), why);
    }

    /** Records that the handler denied an admitted call. */
    public void deniedByHandler(Access access, HttpCall call, String why) {
        Rule rule = access.rule(call);
        // Under these rules the handler asks the policy about each item, which has recorded the denials.
        if (!rule.isPerItem() && !rule.partSuffices()) {
            guard.deny(rule, call, why);
        }
    }
}
