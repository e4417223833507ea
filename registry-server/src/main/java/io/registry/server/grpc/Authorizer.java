package io.registry.server.grpc;

import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.core.event.RegistryEvent;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes gRPC requests and reports to the audit log.
 *
 * @param audit receives denials and configuration changes; called from any thread, must not block
 */
public record Authorizer(AccessPolicy policy, Consumer<? super RegistryEvent> audit) {

    /** Checks a permission. A denial goes to the audit log, with the service if the request names one. */
    AccessPolicy.Decision check(Caller caller, Rule rule, Resource resource, @Nullable ServiceKey service) {
        AccessPolicy.Decision decision = policy.decide(rule, caller.credentials(), resource);
        String reason = decision.refusal();
        if (reason != null) {
            audit.accept(new RegistryEvent.Refused(
                    caller.as(decision.principal()).origin(), caller.requestType(), service, reason));
        }
        return decision;
    }
}
