package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.GrayRule;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The parameters that name a gray release and give its rule. */
public final class GrayParams {

    public static final Param<String> NAME = Param.text(
                    "grayName", "The name of the gray release. Nacos's beta is named beta, and a tag tag_ and the tag.")
            .map(GrayRules::name);

    private static final Map<GrayRule.Kind, Param<String>> RULES = new TreeMap<>(Map.of(
            GrayRule.Kind.ADDRESSES,
            Param.text("addresses", "A rule: the IP addresses and networks of the clients, separated by commas."),
            GrayRule.Kind.LABELS,
            Param.text("labels", "A rule: the labels of the clients, as key=value1,value2, joined by &&."),
            GrayRule.Kind.PERCENT,
            Param.text("percent", "A rule: the share of the clients' addresses, from 1 to 100.")));

    /** At most one rule, which needs a name. */
    public static final ParamGroup<Optional<GrayRule>> RULE = ParamGroup.of(
            GrayParams::rule,
            Stream.concat(Stream.of(NAME), RULES.values().stream()).toArray(Input[]::new));

    private GrayParams() {}

    /** Rejects a rule in a call that acts on a whole release. */
    public static void refuseRule(Params params, String expected) {
        RULES.values().forEach(param -> params.refuse(expected, param));
    }

    private static Optional<GrayRule> rule(Params params) {
        String name = params.get(NAME);
        GrayRule rule = null;
        for (Map.Entry<GrayRule.Kind, Param<String>> each : RULES.entrySet()) {
            Param<String> param = each.getValue();
            String expression = params.get(param);
            if (expression == null) {
                continue;
            }
            try {
                if (name == null) {
                    throw param.refusal("given", "none, or a grayName beside it");
                }
                if (rule != null) {
                    throw param.refusal(
                            "given beside " + rule.kind().parameter(), "one of addresses, labels and percent");
                }
                rule = GrayRules.of(name, each.getKey(), expression);
            } catch (RegistryException e) {
                throw new RejectedRequest(ResultBody.error(400, ResultBody.Code.GRAY_RULE, e.getMessage())
                        .because(Fault.of(e)));
            }
        }
        return Optional.ofNullable(rule);
    }
}
