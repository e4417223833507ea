package io.registry.server.core.model.naming;

import io.registry.api.model.ServiceKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The zones and the traffic rules.
 *
 * @param zones by name
 * @param rules by scope, which is a service or {@link #defaultOf} a namespace
 */
public record Traffic(TreePMap<String, Zone> zones, TreePMap<ServiceKey, TrafficRule> rules) {

    public static final Traffic NONE = new Traffic(TreePMap.empty(), TreePMap.empty());

    /** Returns the scope of a namespace's default rule. No service has this key, and it sorts before theirs. */
    public static ServiceKey defaultOf(String namespace) {
        return new ServiceKey(namespace, "", "");
    }

    public static boolean isDefault(ServiceKey scope) {
        return scope.name().isEmpty();
    }

    /** Returns the scope whose rule is in force: the given one, or else its namespace's. Null if neither has a rule. */
    public @Nullable ServiceKey scopeInForce(ServiceKey scope) {
        return scopeAmong(rules, scope);
    }

    static @Nullable ServiceKey scopeAmong(Map<ServiceKey, ?> rules, ServiceKey scope) {
        if (rules.isEmpty()) {
            return null;
        }
        ServiceKey found = rules.containsKey(scope) ? scope : defaultOf(scope.namespace());
        return rules.containsKey(found) ? found : null;
    }

    /** Returns the rule in force, or {@link TrafficRule#NONE}. */
    public TrafficRule ruleInForce(ServiceKey scope) {
        ServiceKey found = scopeInForce(scope);
        return found == null ? TrafficRule.NONE : rules.getOrDefault(found, TrafficRule.NONE);
    }

    /** Returns the rules of a namespace, its default first. */
    public Map<ServiceKey, TrafficRule> rulesOf(String namespace) {
        return within(rules, namespace);
    }

    static <R> Map<ServiceKey, R> within(TreePMap<ServiceKey, R> rules, String namespace) {
        return rules.subMap(defaultOf(namespace), defaultOf(namespace + '\0'));
    }

    public int size() {
        return zones.size() + rules.size();
    }

    /** Returns whether a consumer's zone may matter for some service of a namespace. */
    public boolean hasNearby(String namespace) {
        return !rules.isEmpty() && rulesOf(namespace).values().stream().anyMatch(TrafficRule::nearby);
    }
}
