package io.registry.server.api.naming;

import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Attempt;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.HttpCall;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hides the header values of health checks, which may be credentials, from callers who may not set them. */
public final class CheckSecrets {

    private static final Logger LOG = LoggerFactory.getLogger(CheckSecrets.class);
    private static final String HIDDEN = "***";

    private final AccessPolicy policy;

    public CheckSecrets(AccessPolicy policy) {
        this.policy = policy;
    }

    /** Gives the checker of each cluster of a service as a caller may see it. It is equal for callers who see the same. */
    record Shown(ServiceView service, boolean open) implements Function<String, Map<String, @Nullable Object>> {
        @Override
        public Map<String, @Nullable Object> apply(String cluster) {
            HealthCheck check = service.cluster(cluster).check();
            return Checkers.body(open ? check : hidden(check));
        }
    }

    Shown shownTo(HttpCall call, ServiceView service) {
        boolean hasHeaders = service.configuredClusters().stream()
                .anyMatch(cluster -> !service.cluster(cluster).check().headers().isEmpty());
        boolean open = !hasHeaders || policy.allows(caller(call), Rule.CHECK, Resource.of(service.key()));
        return new Shown(service, open);
    }

    /** Mode {@code open} admits a read without checking its password, so that is done here. A failure only hides. */
    private Principal caller(HttpCall call) {
        Attempt attempt = AccessGuard.attempt(Rule.OWN_ACCOUNT, call);
        if (call.caller().isKnown() || attempt.credentials().password() == null) {
            return call.caller();
        }
        try {
            return policy.decide(attempt, Rule.OWN_ACCOUNT, Resource.EVERYTHING).principal();
        } catch (RegistryException e) {
            LOG.debug("header values hidden, the password cannot be checked now", e);
            return Principal.ANONYMOUS;
        }
    }

    private static HealthCheck hidden(HealthCheck check) {
        String headers = Arrays.stream(check.headers().split("\\|", -1))
                .map(header -> header.isEmpty() ? "" : header.substring(0, header.indexOf(':') + 1) + HIDDEN)
                .collect(Collectors.joining("|"));
        return new HealthCheck(check.type(), check.path(), headers, check.expectedCode());
    }
}
