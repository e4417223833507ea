package io.registry.server.core.config;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.net.ip.IpNetworks;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates the names and rules of gray releases. Each method throws {@link RegistryException} for an invalid one. */
public final class GrayRules {

    /** About a thousand IPv4 addresses. */
    private static final int EXPRESSION_MAX = 16_384;

    private static final int SHOWN_MAX = 64;
    private static final int CONDITIONS_MAX = 16;

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{Nd}_.:-]{1,128}");
    private static final Pattern TAG = Pattern.compile("[\\w.:-]{1,16}");
    private static final Pattern LABEL = Pattern.compile("[\\w.-]{1,128}");

    /** Wider than what a label may hold, because the names of applications and versions are compared too. */
    private static final Pattern VALUE = Pattern.compile("[^=&|\\p{Cc}]{1,128}");

    private static final Pattern HOST_NAME = Pattern.compile("(?=.*[a-zA-Z])[\\w.-]{1,253}");
    private static final Pattern PERCENT = Pattern.compile("[1-9][0-9]?|100");

    private GrayRules() {}

    /** Returns its argument. */
    public static String name(String name) {
        return matching("grayName", name, NAME, "up to 128 letters, digits, -, _, : and .");
    }

    /** Returns the rule in its stored spelling. Nacos's names take only the rules that they have there. */
    public static GrayRule of(String name, GrayRule.Kind kind, String expression) {
        name(name);
        String parameter = kind.parameter();
        if (name.equals(GrayRule.BETA)) {
            if (kind != GrayRule.Kind.ADDRESSES) {
                throw Fault.GRAY_NAME_RESERVED.on(
                        invalid(parameter, expression, "addresses, for the release named beta"));
            }
            return beta(parameter, expression);
        }
        GrayRule rule = new GrayRule(
                name,
                kind,
                switch (kind) {
                    case ADDRESSES -> addresses(parameter, expression, false);
                    case LABELS -> labels(expression);
                    case PERCENT -> matching(parameter, expression, PERCENT, "a whole number from 1 to 100");
                });
        String tag = rule.tag();
        if (tag != null && !rule.equals(tag(tag))) {
            throw Fault.GRAY_NAME_RESERVED.on(invalid(
                    parameter, expression, "labels=" + tag(tag).expression() + ", for the release of that tag"));
        }
        return rule;
    }

    /** Returns the rule that a publication of Nacos names, or null for a plain one. Either argument may be blank. */
    public static @Nullable GrayRule ofNacos(String betaIps, String tag) {
        return !betaIps.isBlank() ? beta("betaIps", betaIps) : tag.isBlank() ? null : tag(tag.strip());
    }

    /** Returns the releases that the tag of a removal may mean: Nacos takes it for the whole name. */
    public static List<String> namesOfTag(String tag) {
        String name = matching("tag", tag.strip(), NAME, "a tag, or the name of a gray release");
        return List.of(GrayRule.TAG_PREFIX + name, name);
    }

    /** Some clients declare their host name instead of an address. */
    private static GrayRule beta(String parameter, String addresses) {
        return new GrayRule(GrayRule.BETA, GrayRule.Kind.ADDRESSES, addresses(parameter, addresses, true));
    }

    private static GrayRule tag(String tag) {
        matching("tag", tag, TAG, "up to 16 letters, digits, -, _, : and .");
        return new GrayRule(GrayRule.TAG_PREFIX + tag, GrayRule.Kind.LABELS, GrayClient.TAG_LABEL + "=" + tag);
    }

    private static String addresses(String parameter, String expression, boolean orHostNames) {
        String expected = "IP addresses or networks such as 10.0.0.0/8, separated by commas";
        List<String> addresses = split(bounded(parameter, expression));
        if (addresses.isEmpty()) {
            throw Fault.GRAY_ADDRESSES.on(invalid(parameter, expression, expected), expression);
        }
        for (String each : addresses) {
            if (!IpNetworks.isNetwork(each)
                    && !(orHostNames && HOST_NAME.matcher(each).matches())) {
                throw Fault.GRAY_ADDRESSES.on(invalid(parameter, each, expected), each);
            }
        }
        return String.join(",", addresses);
    }

    private static String labels(String expression) {
        String expected = "key=value or key=value1,value2, joined by && and with each key once";
        String[] conditions = bounded("labels", expression).split("&&", -1);
        if (conditions.length > CONDITIONS_MAX) {
            throw invalid("labels", conditions.length + " conditions", "at most " + CONDITIONS_MAX);
        }
        Map<String, String> byKey = new LinkedHashMap<>();
        for (String each : conditions) {
            String[] sides = each.split("=", 2);
            String key = sides[0].strip();
            List<String> values = sides.length < 2 ? List.of() : split(sides[1]);
            if (!LABEL.matcher(key).matches()
                    || values.isEmpty()
                    || !values.stream().allMatch(VALUE.asMatchPredicate())
                    || byKey.put(key, key + "=" + String.join(",", values)) != null) {
                throw Fault.GRAY_LABELS.on(invalid("labels", each.isBlank() ? expression : each, expected), each);
            }
        }
        return String.join("&&", byKey.values());
    }

    private static List<String> split(String list) {
        return Arrays.stream(list.split(","))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .distinct()
                .toList();
    }

    private static String bounded(String parameter, String expression) {
        if (expression.length() > EXPRESSION_MAX) {
            throw invalid(parameter, expression.length() + " characters", "at most " + EXPRESSION_MAX);
        }
        return expression;
    }

    private static String matching(String parameter, String value, Pattern pattern, String expected) {
        if (!pattern.matcher(value).matches()) {
            RegistryException error = invalid(parameter, value, expected);
            throw switch (parameter) {
                case "grayName" -> Fault.GRAY_NAME.on(error);
                case "percent" -> Fault.OUT_OF_RANGE.on(error, parameter, 1, 100);
                default -> Fault.GRAY_NAME_RESERVED.on(error);
            };
        }
        return value;
    }

    private static RegistryException invalid(String parameter, String value, String expected) {
        return Fault.badParameter(parameter, UntrustedText.sanitize(value, SHOWN_MAX), expected);
    }
}
