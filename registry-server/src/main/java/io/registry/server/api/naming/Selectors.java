package io.registry.server.api.naming;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.http.JsonText;
import io.registry.server.http.Param;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the {@code selector} parameter and shows selectors. */
final class Selectors {

    private static final String LABEL = "label";
    private static final String LABEL_PREFIX = "CONSUMER.label.";

    static final Param.Given<Selector> PARAM = Param.text(
                    "selector", "A JSON object with the type none or label, and for label an expression.")
            .large()
            .map(Selectors::parse)
            .orElse(Selector.NONE);

    /** Only a label selector has an expression and labels. */
    record SelectorBody(
            String type,
            @Nullable String expression,
            @Nullable List<String> labels,
            String contextType) {}

    private Selectors() {}

    /**
     * Reads a selector.
     *
     * @throws RegistryException with {@link ErrorCode#SELECTOR} if it is of no known type
     */
    static Selector parse(String text) {
        Map<String, @Nullable Object> json = JsonText.object("selector", text);
        String type = json == null ? null : JsonText.scalar(json, "type");
        if (json == null || type == null || !Selector.TYPES.contains(type)) {
            throw new RegistryException(ErrorCode.SELECTOR, "not match any type of selector!");
        }
        String expression = JsonText.scalar(json, "expression");
        return type.equals(LABEL) ? new Selector(type, expression == null ? "" : expression) : Selector.NONE;
    }

    static SelectorBody body(Selector selector) {
        return selector.type().equals(LABEL)
                ? new SelectorBody(LABEL, selector.expression(), labels(selector.expression()), "CMDB")
                : new SelectorBody(selector.type(), null, null, "NONE");
    }

    private static List<String> labels(String expression) {
        Set<String> labels = new LinkedHashSet<>();
        int at = expression.indexOf(LABEL_PREFIX);
        while (at >= 0) {
            int start = at + LABEL_PREFIX.length();
            at = expression.indexOf(LABEL_PREFIX, start);
            int limit = at < 0 ? expression.length() : at;
            int end = start;
            while (end < limit && "= &".indexOf(expression.charAt(end)) < 0) {
                end++;
            }
            labels.add(expression.substring(start, end));
        }
        return List.copyOf(labels);
    }
}
