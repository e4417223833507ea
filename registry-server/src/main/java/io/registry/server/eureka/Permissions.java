package io.registry.server.eureka;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Attempt;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.http.HttpCall;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes calls on the services that they really touch. A path names only an application, in any case, so the routes
 * require just a login and their handlers ask here. A client with an unknown id so gets the 404 that makes it register.
 *
 * <p>A service that the caller may not discover is answered like one that does not exist, so that names cannot be probed.
 */
record Permissions(AccessPolicy policy) {

    /** Rejects the call, and audits that, unless its caller may do this with the service. */
    void require(HttpCall call, Rule rule, ServiceKey service) {
        String refusal = refusal(call, rule, service);
        if (refusal != null) {
            throw new RegistryException(ErrorCode.FORBIDDEN, refusal);
        }
    }

    /** Like {@link #require}, for a service that the call did not name. Throws {@code absent} if it is hidden. */
    void require(HttpCall call, Rule rule, ServiceKey service, Supplier<RegistryException> absent) {
        String refusal = refusal(call, rule, service);
        if (refusal != null) {
            throw policy.mayRead(call.caller(), Resource.of(service))
                    ? new RegistryException(ErrorCode.FORBIDDEN, refusal)
                    : absent.get();
        }
    }

    /** Clients find an instance by its vips, so each is a name that the caller must be allowed to register. */
    void requireVips(HttpCall call, Scope scope, Registration registration) {
        registration.otherVips().forEach(vip -> {
            String refusal = refusal(call, Rule.REGISTER, scope.service(vip));
            if (refusal != null) {
                throw new RegistryException(
                        ErrorCode.FORBIDDEN,
                        refusal + " vip: " + UntrustedText.truncate(vip)
                                + " (expected: a name that the user may register)");
            }
        });
    }

    private @Nullable String refusal(HttpCall call, Rule rule, ServiceKey service) {
        if (!policy.readsResource(rule)) {
            return null;
        }
        Attempt attempt = new Attempt(
                Credentials.of(null, call.address().proven()),
                call.origin(),
                call.method() + " " + call.path(),
                service);
        return policy.decideAgain(attempt, call.caller(), rule, Resource.of(service))
                .refusal();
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
