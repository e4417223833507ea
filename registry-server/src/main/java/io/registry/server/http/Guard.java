package io.registry.server.http;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.Rule;

/** Authorizes a call before its parameters are validated. */
public interface Guard {

    /**
     * Authorizes a call.
     *
     * @throws io.registry.api.error.RegistryException if the password cannot be checked right now
     */
    AccessPolicy.Decision decide(Access access, HttpCall call);

    /** Returns what {@link #decide} would probably wait for. */
    default Authenticator.Delay delayOf(Access access, HttpCall call) {
        return Authenticator.Delay.NONE;
    }

    /** Returns, counts and audits a denial that does not follow from the rule. */
    AccessPolicy.Decision deny(Rule rule, HttpCall call, String why);
}
