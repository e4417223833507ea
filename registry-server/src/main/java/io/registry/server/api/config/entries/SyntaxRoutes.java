package io.registry.server.api.config.entries;

import io.registry.server.core.config.ConfigOperator;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.syntax.CheckQueue;
import io.registry.server.syntax.Masks;
import io.registry.server.syntax.Syntax;
import io.registry.server.syntax.SyntaxError;
import io.registry.server.syntax.SyntaxReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the syntax of a text, or finds its secrets. It reads and writes no entry, so any client may call it. These calls therefore share no
 * limit with others.
 */
public final class SyntaxRoutes {
    private static final Param.Given<String> CONTENT =
            Param.text("content", "The text to check.").untrimmed().large().required();
    private static final Param.Given<String> TYPE = Param.text("type", "The format: yaml, json, properties or xml.")
            .where(type -> ConfigOperator.type(type) != null, "yaml, json, properties or xml")
            .orElse("");
    private static final Param.Given<String> DATA_ID = Param.text(
                    "dataId", "A name whose extension gives the format if type is absent or text.")
            .orElse("");

    private static final Param.Given<String> NAME = Param.text(
                    "dataId", "The entry's name, which can make it a secret.")
            .orElse("");

    /** One further range covers the remaining secrets. */
    private static final int RANGES_MAX = 20_000;

    /** Each holds one of Tomcat's threads. */
    private static final int CALLS_MAX = 8;

    private static final Duration WAIT_MAX = Duration.ofSeconds(3);

    /** A valid text has no line, column or message. {@code warnings} is null if there are none. */
    record Verdict(
            boolean valid,
            String type,
            @Nullable Integer line,
            @Nullable Integer column,
            @Nullable String message,
            @Nullable String fault,
            @Nullable List<SyntaxError> warnings) {}

    record Masked(List<Range> ranges) {}

    /** Counts UTF-16 code units from 0; {@code to} is excluded. */
    record Range(int from, int to) {}

    private final CheckQueue checks;
    private final int textBytesMax;

    public SyntaxRoutes(LongSupplier nanos, int textBytesMax) {
        this.textBytesMax = textBytesMax;
        this.checks = new CheckQueue(nanos, CALLS_MAX, WAIT_MAX);
    }

    public void addTo(Routes routes) {
        routes.under("/v3/admin/cs/config", Access.PER_ITEM)
                .post("/syntax", checkOperation())
                .post("/masks", masksOperation());
    }

    private Operation masksOperation() {
        return Operation.of("Finds what the console masks in a text, without storing it.", SyntaxRoutes::masks)
                .params(CONTENT, NAME)
                .carrying(textBytesMax)
                .returns(Masked.class);
    }

    private static Response masks(HttpCall call) {
        BitSet hidden = Masks.SCREEN.find(call.params().get(NAME), call.params().get(CONTENT));
        List<Range> ranges = new ArrayList<>();
        for (int from = hidden.nextSetBit(0); from >= 0; ) {
            int to = ranges.size() < RANGES_MAX ? hidden.nextClearBit(from) : hidden.length();
            ranges.add(new Range(from, to));
            from = hidden.nextSetBit(to);
        }
        return RecordJson.success(new Masked(ranges));
    }

    private Operation checkOperation() {
        return Operation.of("Checks the syntax of a text without storing it.", this::check)
                .params(CONTENT, TYPE, DATA_ID)
                .carrying(textBytesMax)
                .returns(Verdict.class);
    }

    private Response check(HttpCall call) {
        Params params = call.params();
        String text = params.get(CONTENT);
        String type = params.get(TYPE);
        Syntax syntax = Syntax.of(type, params.get(DATA_ID));
        if (syntax == null) {
            throw TYPE.refusal(
                    type.isEmpty() ? "missing" : type,
                    "yaml, json, properties or xml, or a dataId with such an extension");
        }
        SyntaxReport report = checks.check(syntax, text);
        SyntaxError error = report.error();
        return RecordJson.success(
                error == null
                        ? new Verdict(
                                true,
                                syntax.type(),
                                null,
                                null,
                                null,
                                null,
                                report.warnings().isEmpty() ? null : report.warnings())
                        : new Verdict(
                                false,
                                syntax.type(),
                                error.line(),
                                error.column(),
                                error.message(),
                                error.fault(),
                                null));
    }
}
