package io.registry.server.eureka;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Attempt;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.http.HttpCall;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Authorizes calls on the services that they really touch. A path names only an application, in any case, so the routes
 * require just a login and their handlers ask here. A client with an unknown id so gets the 404 that makes it register.
 */
record Permissions(AccessPolicy policy) {

    /** Rejects the call, and audits that, unless its caller may do this with the service. */
    void require(HttpCall call, Rule rule, ServiceKey service) {
        if (!policy.readsResource(rule)) {
            return;
        }
        Attempt attempt = new Attempt(
                Credentials.of(null, call.remoteAddress()), call.origin(), call.method() + " " + call.path(), service);
        String refusal = policy.decideAgain(attempt, call.caller(), rule, Resource.of(service))
                .refusal();
        if (refusal != null) {
            throw new RegistryException(ErrorCode.FORBIDDEN, refusal);
        }
    }

    /** Returns those of a scope's services that a list must not show to the caller. */
    Set<ServiceKey> hidden(HttpCall call, Scope scope, Set<ServiceKey> services) {
        if (policy.mayRead(call.caller(), new Resource(scope.namespace(), scope.group(), Resource.ALL))) {
            return Set.of();
        }
        return services.stream()
                .filter(service -> !policy.mayRead(call.caller(), Resource.of(service)))
                .collect(Collectors.toSet());
    }
}
