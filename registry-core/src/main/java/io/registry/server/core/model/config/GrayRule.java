package io.registry.server.core.model.config;

import com.google.common.hash.Hashing;
import io.registry.server.codec.UntrustedText;
import io.registry.server.net.ip.IpAddresses;
import io.registry.server.net.ip.IpNetworks;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Names a gray release and says who gets it. The order of rules is their precedence: Nacos's beta, its tags, and then
 * the others by kind and name.
 *
 * <p>Only an expression that has been validated may be given; it is stored, so its meaning must never change.
 */
public final class GrayRule implements Comparable<GrayRule> {

    /** The name of the release that Nacos's {@code betaIps} make. */
    public static final String BETA = "beta";

    /** With a tag, the name of the release for that tag. */
    public static final String TAG_PREFIX = "tag_";

    /** In the order of precedence. */
    public enum Kind {
        /** Addresses, networks and host names, separated by commas. */
        ADDRESSES,
        /** Conditions {@code key=a,b}, joined by {@code &&}. */
        LABELS,
        /** A whole number up to 100. */
        PERCENT;

        /** Returns the name of the parameter that gives such a rule. */
        public String parameter() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Comparator<GrayRule> PRECEDENCE = Comparator.comparing((GrayRule rule) -> !rule.isBeta())
            .thenComparing(rule -> rule.tag() == null)
            .thenComparing(GrayRule::kind)
            .thenComparing(GrayRule::name);

    private static final int BRIEF_MAX = 200;

    private interface Matcher {
        boolean matches(ConfigKey key, GrayClient client);
    }

    private final String name;
    private final Kind kind;
    private final String expression;
    private final Matcher matcher;

    public GrayRule(String name, Kind kind, String expression) {
        this.name = name;
        this.kind = kind;
        this.expression = expression;
        this.matcher = switch (kind) {
            case ADDRESSES -> addresses(expression);
            case LABELS -> labels(expression);
            case PERCENT -> percent(name, Integer.parseInt(expression));
        };
    }

    private static Matcher addresses(String expression) {
        Set<String> hosts = new HashSet<>();
        List<String> cidrs = new ArrayList<>();
        for (String each : expression.split(",", -1)) {
            InetAddress literal = IpAddresses.literal(each);
            if (each.contains("/")) {
                cidrs.add(each);
            } else {
                hosts.add(literal == null ? each : literal.getHostAddress());
            }
        }
        IpNetworks networks = IpNetworks.of(cidrs);
        return (key, client) -> {
            InetAddress literal = IpAddresses.literal(client.address());
            return literal == null
                    ? hosts.contains(client.address())
                    : hosts.contains(literal.getHostAddress()) || networks.contains(literal);
        };
    }

    private static Matcher labels(String expression) {
        Map<String, Set<String>> conditions = new HashMap<>();
        for (String each : expression.split("&&", -1)) {
            String[] sides = each.split("=", 2);
            if (sides.length < 2) {
                throw new IllegalArgumentException("labels: " + each + " (expected: key=value)");
            }
            conditions.put(sides[0], new HashSet<>(List.of(sides[1].split(",", -1))));
        }
        return (key, client) ->
                conditions.entrySet().stream().allMatch(each -> each.getValue().contains(client.label(each.getKey())));
    }

    /** A client's bucket does not depend on the percentage, so widening only adds clients. */
    private static Matcher percent(String name, int percent) {
        return (key, client) -> {
            byte[] hash = Hashing.sha256()
                    .hashString(
                            String.join(" ", key.namespace(), key.group(), key.dataId(), name, client.address()),
                            StandardCharsets.UTF_8)
                    .asBytes();
            return Long.remainderUnsigned(ByteBuffer.wrap(hash).getLong(), 100) < percent;
        };
    }

    public String name() {
        return name;
    }

    public Kind kind() {
        return kind;
    }

    public String expression() {
        return expression;
    }

    public boolean isBeta() {
        return name.equals(BETA);
    }

    /** Returns the tag that this rule stands for, or null. */
    public @Nullable String tag() {
        return name.startsWith(TAG_PREFIX) ? name.substring(TAG_PREFIX.length()) : null;
    }

    /** As in Nacos, a client that demands a tag can get the beta, but nothing else. */
    public boolean matches(ConfigKey key, GrayClient client) {
        return (!client.onlyTagged() || isBeta() || tag() != null) && matcher.matches(key, client);
    }

    @Override
    public int compareTo(GrayRule other) {
        return PRECEDENCE.compare(this, other);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GrayRule rule
                && name.equals(rule.name)
                && kind == rule.kind
                && expression.equals(rule.expression);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, kind, expression);
    }

    /** Returns the rule as the parameters that give it, with a long expression cut, for the audit log. */
    public String brief() {
        return "grayName=" + name + " " + kind.parameter() + "=" + UntrustedText.truncate(expression, BRIEF_MAX);
    }

    @Override
    public String toString() {
        return "GrayRule[" + brief() + "]";
    }
}
