package io.registry.server.api.config.entries;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.NacosLabelRule;
import io.registry.server.http.RecordJson;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A gray release in a response. It has one of {@code addresses}, {@code labels} and {@code percent}.
 *
 * @param entry the text of the release; {@code createTime} is when the release began
 * @param grayRule the rule as Nacos writes it, which is JSON text
 * @param betaIps the addresses again, only for the release named beta
 * @param hasPlainText false if clients outside the gray releases find no entry
 * @param replacesEdit true if a promotion would replace a later edit, otherwise absent
 */
public record GrayRow(
        @JsonUnwrapped EntryRow entry,
        String grayName,
        @Nullable String addresses,
        @Nullable String labels,
        @Nullable Integer percent,
        String grayRule,
        @Nullable String betaIps,
        boolean hasPlainText,
        @Nullable Boolean replacesEdit) {

    /** {@code text} is null in a list. */
    public static GrayRow of(
            ConfigKey key,
            GrayRelease release,
            @Nullable ConfigEntry plain,
            @Nullable String text,
            boolean replacesEdit) {
        GrayRule rule = release.rule();
        ConfigEntry entry = release.entry();
        return new GrayRow(
                EntryRow.of(
                        key,
                        new ConfigTexts.Served(
                                entry, rule, release.promoted(plain).type(), entry.changedMillis()),
                        text),
                rule.name(),
                rule.kind() == GrayRule.Kind.ADDRESSES ? rule.expression() : null,
                rule.kind() == GrayRule.Kind.LABELS ? rule.expression() : null,
                rule.kind() == GrayRule.Kind.PERCENT ? Integer.valueOf(rule.expression()) : null,
                ruleJson(rule, priority(rule)),
                rule.isBeta() ? rule.expression() : null,
                plain != null,
                replacesEdit ? true : null);
    }

    /** In Nacos's history, even the priority is a text. */
    public static String ruleOfVersion(GrayRule rule) {
        return ruleJson(rule, Integer.toString(priority(rule)));
    }

    private static String ruleJson(GrayRule rule, Object priority) {
        String tag = rule.tag();
        Map<String, Object> fields = new LinkedHashMap<>();
        if (tag == null && rule.kind() == GrayRule.Kind.LABELS) {
            fields.put("type", NacosLabelRule.TYPE);
            fields.put("version", NacosLabelRule.shown(rule).version());
        } else {
            fields.put(
                    "type",
                    rule.isBeta() ? "beta" : tag != null ? "tag" : rule.kind().parameter());
            fields.put("version", "1.0.0");
        }
        fields.put("expr", tag != null ? tag : rule.expression());
        fields.put("priority", priority);
        return RecordJson.MAPPER.writeValueAsString(fields);
    }

    private static int priority(GrayRule rule) {
        if (rule.isBeta() || rule.tag() != null) {
            return rule.isBeta() ? Integer.MAX_VALUE : Integer.MAX_VALUE - 1;
        }
        return switch (rule.kind()) {
            case ADDRESSES -> 3;
            case LABELS -> 2;
            case PERCENT -> 1;
        };
    }
}
