package io.registry.server.http;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import org.jspecify.annotations.Nullable;

/** Authorizes a call before its parameters are validated. */
public interface Guard {

    /**
     * Authorizes a call.
     *
     * @throws io.registry.api.error.RegistryException if the password cannot be checked right now
     */
    AccessPolicy.Decision decide(Access access, HttpCall call);

    /** Returns and counts a denial that does not depend on the caller's identity. */
    AccessPolicy.Decision refuse(Principal principal, String why);

    /** Returns the unverified user name of the call, or null. */
    @Nullable
    String claimedUser(Access access, HttpCall call);
}
