package io.registry.server.core.model.naming;

import io.registry.api.model.ServiceKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The checks of ephemeral instances.
 *
 * @param byScope a scope is a service, or {@link Traffic#defaultOf} a namespace
 */
public record CheckRules(TreePMap<ServiceKey, CheckRule> byScope) {

    public static final CheckRules NONE = new CheckRules(TreePMap.empty());

    /** Returns the scope whose rule is in force: the given one, or else its namespace's. Null if neither has a rule. */
    public @Nullable ServiceKey scopeInForce(ServiceKey scope) {
        return Traffic.scopeAmong(byScope, scope);
    }

    /** Returns the rule in force, or {@link CheckRule#NONE}. */
    public CheckRule inForce(ServiceKey scope) {
        ServiceKey found = scopeInForce(scope);
        return found == null ? CheckRule.NONE : byScope.getOrDefault(found, CheckRule.NONE);
    }

    /** Returns the rules of a namespace, its default first. */
    public Map<ServiceKey, CheckRule> of(String namespace) {
        return Traffic.within(byScope, namespace);
    }
}
