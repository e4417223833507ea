package io.registry.server.core.model.config;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A rule of a gray release by label as Nacos has it from 3.2.2 on, and its translation from and to ours.
 *
 * <p>Both sides compare the same labels. Nacos's version 1.0.0 is one condition {@code key=a,b}. Its version 1.1.0 joins
 * conditions by {@code &&}, and such alternatives by {@code ||}, which our rules lack. Ours allow more characters in a
 * value. Nacos also gives each release a priority, whereas ours take precedence by name; see {@link #overlap}.
 *
 * @param version Nacos's {@code grayVersion}
 * @param expression Nacos's {@code grayRuleExp}
 */
public record NacosLabelRule(String version, String expression) {

    /** Nacos's {@code grayType} of such rules. */
    public static final String TYPE = "tagv2";

    private static final String SINGLE = "1.0.0";
    private static final String JOINED = "1.1.0";

    public static final List<String> VERSIONS = List.of(SINGLE, JOINED);

    private static final Pattern WORD = Pattern.compile("[\\w.:-]+");
    private static final int SHOWN_MAX = 200;

    /** Returns our rule by labels in Nacos's terms, to be shown. Nacos may not accept it; see {@link #of}. */
    public static NacosLabelRule shown(GrayRule rule) {
        return new NacosLabelRule(rule.expression().contains("&&") ? JOINED : SINGLE, rule.expression());
    }

    /**
     * Returns the rule that chooses the same clients in Nacos.
     *
     * @throws RegistryException if Nacos has none
     */
    public static NacosLabelRule of(GrayRule rule) {
        if (rule.kind() != GrayRule.Kind.LABELS) {
            throw invalid(rule.kind().parameter(), rule.expression(), "labels, since Nacos has no other named rules");
        }
        if (!isNacos(conditions(rule))) {
            throw invalid(
                    "labels", rule.expression(), "values of ASCII letters, digits, -, _, : and ., as Nacos demands");
        }
        return shown(rule);
    }

    /**
     * Returns our expression for the same clients, which {@code GrayRules.of} must still check against our limits.
     *
     * @throws RegistryException if Nacos would refuse this rule, or ours cannot express it
     */
    public String labels() {
        if (!VERSIONS.contains(version)) {
            throw invalid("grayVersion", version, String.join(" or ", VERSIONS));
        }
        if (version.equals(SINGLE) && (expression.contains("&&") || expression.contains("||"))) {
            throw refusal("one condition, or the grayVersion " + JOINED);
        }
        List<Map<String, Set<String>>> alternatives =
                Arrays.stream(expression.split("\\|\\|", -1)).map(this::parse).toList();
        Map<String, Set<String>> first = alternatives.get(0);
        Map<String, Set<String>> merged = new LinkedHashMap<>();
        Set<String> varying = new HashSet<>();
        for (Map<String, Set<String>> each : alternatives) {
            each.forEach((key, values) -> {
                merged.computeIfAbsent(key, any -> new LinkedHashSet<>()).addAll(values);
                if (!values.equals(first.get(key))) {
                    varying.add(key);
                }
            });
            if (varying.size() > 1 || !each.keySet().equals(first.keySet())) {
                throw refusal("|| only between alternatives that differ in the values of one label,"
                        + " as in env=a || env=b; give each other alternative a release of its own");
            }
        }
        return merged.entrySet().stream()
                .map(each -> each.getKey() + "=" + String.join(",", each.getValue()))
                .collect(Collectors.joining("&&"));
    }

    /** Returns whether one client can match both of our rules by labels, so that their precedence matters. */
    public static boolean overlap(GrayRule one, GrayRule other) {
        Map<String, Set<String>> others = conditions(other);
        return conditions(one).entrySet().stream()
                .noneMatch(each ->
                        Collections.disjoint(each.getValue(), others.getOrDefault(each.getKey(), each.getValue())));
    }

    private Map<String, Set<String>> parse(String alternative) {
        Map<String, Set<String>> conditions = conditions(alternative);
        if (conditions.size() != alternative.split("&&", -1).length || !isNacos(conditions)) {
            throw refusal("key=value or key=value1,value2 of ASCII letters, digits, -, _, : and .,"
                    + " joined by && and with each key once");
        }
        return conditions;
    }

    private static Map<String, Set<String>> conditions(GrayRule rule) {
        return conditions(rule.expression());
    }

    /** A condition without {@code =} gets one empty value. */
    private static Map<String, Set<String>> conditions(String joined) {
        Map<String, Set<String>> conditions = new LinkedHashMap<>();
        for (String each : joined.split("&&", -1)) {
            String[] sides = each.split("=", 2);
            conditions.put(
                    sides[0].strip(),
                    Arrays.stream((sides.length < 2 ? "" : sides[1]).split(",", -1))
                            .map(String::strip)
                            .collect(Collectors.toCollection(LinkedHashSet::new)));
        }
        return conditions;
    }

    private static boolean isNacos(Map<String, Set<String>> conditions) {
        return conditions.keySet().stream().allMatch(WORD.asMatchPredicate())
                && conditions.values().stream().flatMap(Set::stream).allMatch(WORD.asMatchPredicate());
    }

    private RegistryException refusal(String expected) {
        return invalid("grayRuleExp", expression, expected);
    }

    private static RegistryException invalid(String parameter, String value, String expected) {
        return Fault.badParameter(parameter, UntrustedText.sanitize(value, SHOWN_MAX), expected);
    }
}
