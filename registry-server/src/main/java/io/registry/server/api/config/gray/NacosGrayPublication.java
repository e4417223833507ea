package io.registry.server.api.config.gray;

import io.registry.api.error.RegistryException;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryOperations;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.NacosLabelRule;
import io.registry.server.http.GrayParams;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import java.util.List;

/** The call with which Nacos 3.2.2 and later start or change a gray release by label. */
record NacosGrayPublication(ConfigCalls calls) {

    private static final Param.Given<String> NAME = GrayParams.NAME
            .where(name -> !name.matches("\\.\\.?"), "more than one or two dots")
            .required();
    private static final Param<String> TYPE = Param.text("grayType", "The kind of the rule, which is tagv2.")
            .where(NacosLabelRule.TYPE::equals, "tagv2; a beta or a tag is published with betaIps or tag");
    private static final Param.Given<String> VERSION = Param.text(
                    "grayVersion", "1.0.0 for a rule with one label, or 1.1.0.")
            .required();
    private static final Param<String> EXPRESSION = Param.text(
            "grayRuleExp",
            "The rule, as key=value1,value2. Version 1.1.0 joins these by &&, and by || where one label varies.");
    private static final Param<String> OTHER_EXPRESSION =
            Param.text("grayMatchRuleExp", "Another name for grayRuleExp.");
    private static final Param.Given<Integer> PRIORITY = Param.integer(
                    "grayPriority", "Not stored, and rejected if another release by label can match the same client.")
            .orElse(0);

    Operation operation() {
        return Operation.of("Starts or changes a gray release by label, as in Nacos.", this::publish)
                .params(ConfigParams.KEY, NAME, TYPE, VERSION, EXPRESSION, OTHER_EXPRESSION, PRIORITY)
                .params(ConfigCalls.DRAFT, ConfigCalls.CONDITION)
                .carrying(calls.configuration().textBytesMax())
                .returns(Boolean.class);
    }

    private Response publish(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        GrayRule rule = rule(call.params());
        refuseOverlap(call, key, rule);
        calls.publish(call, key, rule);
        return EntryOperations.TRUE;
    }

    private static GrayRule rule(Params params) {
        String name = params.get(NAME);
        GrayParams.refuseRule(params, "grayRuleExp in a POST, or this parameter in a PUT");
        params.get(TYPE);
        String expression = params.either(EXPRESSION, OTHER_EXPRESSION);
        if (expression == null) {
            throw Fault.NO_GRAY_RULE.error(NacosDialect.V3.missing(EXPRESSION));
        }
        String version = params.get(VERSION);
        try {
            return GrayRules.of(name, GrayRule.Kind.LABELS, new NacosLabelRule(version, expression).labels());
        } catch (RegistryException e) {
            ResultBody.Code code = NacosLabelRule.VERSIONS.contains(version)
                    ? ResultBody.Code.GRAY_RULE
                    : ResultBody.Code.GRAY_VERSION;
            throw new RejectedRequest(
                    ResultBody.error(400, code, e.getMessage()).because(Fault.of(e)));
        }
    }

    /**
     * Here the names decide which of two releases a client gets, so it might get another text than the caller means. A
     * rule without a priority may not go before another one either, since that may have come with a priority.
     */
    private void refuseOverlap(HttpCall call, ConfigKey key, GrayRule rule) {
        ConfigOperator configuration = calls.configuration();
        call.await(configuration.catchUp());
        int priority = call.params().get(PRIORITY);
        List<GrayRule> others = configuration.texts(key).gray().all().stream()
                .map(GrayRelease::rule)
                .toList();
        for (GrayRule other : others) {
            if (other.kind() == GrayRule.Kind.LABELS
                    && other.tag() == null
                    && !other.name().equals(rule.name())
                    && NacosLabelRule.overlap(rule, other)) {
                String reason =
                        "a client that also matches " + other.name() + " gets the release whose name sorts first";
                if (priority != 0) {
                    throw PRIORITY.refusal(priority, "none, since " + reason);
                }
                if (rule.compareTo(other) < 0 && !others.contains(rule)) {
                    throw NAME.refusal(rule.name(), "one that sorts later, or a PUT, since " + reason);
                }
            }
        }
    }
}
