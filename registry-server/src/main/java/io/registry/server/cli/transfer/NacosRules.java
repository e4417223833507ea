package io.registry.server.cli.transfer;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.NacosLabelRule;
import io.registry.server.remote.Json;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The rules of gray releases as Nacos states and takes them: by addresses, by one tag, or by labels. */
final class NacosRules {

    /** Nacos's type of all rules by addresses, whatever the name of the release. */
    private static final String BY_ADDRESSES = "beta";

    private static final String BY_TAG = "tag";

    private NacosRules() {}

    /** Returns whether a release is neither the beta nor that of a tag, which have older calls of their own. */
    static boolean isNamed(GrayRule rule) {
        return !rule.isBeta() && rule.tag() == null;
    }

    /**
     * Reads the field {@code grayRule}.
     *
     * @throws RegistryException if our rules cannot express it
     */
    static GrayRule read(String name, JsonNode stated) {
        String type = Json.text(stated, "type");
        String expression = Json.text(stated, "expr");
        if (type.equals(BY_ADDRESSES)) {
            return GrayRules.of(name, GrayRule.Kind.ADDRESSES, expression);
        }
        if (type.equals(NacosLabelRule.TYPE)) {
            String labels = new NacosLabelRule(Json.text(stated, "version"), expression).labels();
            return GrayRules.of(name, GrayRule.Kind.LABELS, labels);
        }
        GrayRule tagged = type.equals(BY_TAG) ? GrayRules.ofNacos("", expression) : null;
        if (tagged == null || !tagged.name().equals(name)) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "grayType: " + type
                            + " (expected: beta, tagv2, or tag for the release that is named after its tag)");
        }
        return tagged;
    }

    /** Returns why no version of Nacos has such a rule, or the empty text. */
    static String obstacle(GrayRule rule) {
        return switch (rule.kind()) {
            case ADDRESSES ->
                rule.expression().contains("/") ? "a rule of Nacos matches single addresses, but no network" : "";
            case PERCENT -> "Nacos has no rule by percentage, so its clients get the base text there";
            case LABELS -> {
                try {
                    NacosLabelRule.of(rule);
                    yield "";
                } catch (RegistryException e) {
                    yield String.valueOf(e.getMessage());
                }
            }
        };
    }

    /** Returns the parameters that give a named release its rule, which must have no {@link #obstacle}. */
    static Map<String, String> params(GrayRule rule, int priority) {
        NacosLabelRule labels = rule.kind() == GrayRule.Kind.LABELS ? NacosLabelRule.of(rule) : null;
        return Map.of(
                "grayName", rule.name(),
                "grayType", labels == null ? BY_ADDRESSES : NacosLabelRule.TYPE,
                "grayVersion", labels == null ? "1.0.0" : labels.version(),
                "grayRuleExp", labels == null ? rule.expression() : labels.expression(),
                "grayPriority", Integer.toString(priority));
    }

    /** Returns the priority that gives a release the place in Nacos that it has here. Nacos breaks ties by name too. */
    static int priority(GrayRule rule) {
        if (isNamed(rule)) {
            return rule.kind() == GrayRule.Kind.ADDRESSES ? 1 : 0;
        }
        return rule.isBeta() ? Integer.MAX_VALUE : Integer.MAX_VALUE - 1;
    }

    /** Returns whether one client may match both rules, which must have no {@link #obstacle}. */
    static boolean overlap(GrayRule one, GrayRule other) {
        if (one.kind() != other.kind()) {
            return true;
        }
        return one.kind() == GrayRule.Kind.LABELS
                ? NacosLabelRule.overlap(one, other)
                : !Collections.disjoint(addresses(one), addresses(other));
    }

    private static List<String> addresses(GrayRule rule) {
        return List.of(rule.expression().split(",", -1));
    }
}
