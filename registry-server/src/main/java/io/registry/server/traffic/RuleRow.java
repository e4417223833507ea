package io.registry.server.traffic;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import org.jspecify.annotations.Nullable;

/** A traffic rule in responses. The default of a namespace has no group and no service. */
record RuleRow(
        String namespaceId,
        @Nullable String groupName,
        @Nullable String serviceName,
        boolean nearby,
        int minInstances,
        int minPercent,
        int warmUpSeconds) {

    static RuleRow of(ServiceKey scope, TrafficRule rule) {
        boolean isDefault = Traffic.isDefault(scope);
        return new RuleRow(
                scope.namespace(),
                isDefault ? null : scope.group(),
                isDefault ? null : scope.name(),
                rule.nearby(),
                rule.minInstances(),
                rule.minPercent(),
                rule.warmUpSeconds());
    }

    /** Returns the rule in force for a scope, or null if there is none. */
    static @Nullable RuleRow inForce(Traffic traffic, ServiceKey scope) {
        ServiceKey found = traffic.scopeInForce(scope);
        return found == null ? null : of(found, traffic.ruleInForce(found));
    }
}
