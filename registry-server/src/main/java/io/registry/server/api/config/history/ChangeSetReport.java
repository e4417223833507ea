package io.registry.server.api.config.history;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ChangeSet.Outcome;
import io.registry.server.core.model.Fault;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The answer to a change set, or to its check. Only one that heals has the fields of {@link HealingWrites}. */
record ChangeSetReport(
        @Nullable String id,
        List<Row> entries,
        @Nullable Integer writes,
        @Nullable String warning,
        @Nullable String fault) {

    /** No valid name is longer. */
    private static final int NAME_MAX = 256;

    /** Has an {@code action}, or else a {@code problem} and an {@code error}. */
    record Row(
            String groupName,
            String dataId,
            @Nullable String action,
            @Nullable String md5,
            @Nullable String problem,
            @Nullable String error) {

        static Row of(Outcome outcome) {
            String word = outcome.action().name().toLowerCase(Locale.ROOT);
            String error = outcome.error();
            return new Row(
                    UntrustedText.truncate(outcome.key().group(), NAME_MAX),
                    UntrustedText.truncate(outcome.key().dataId(), NAME_MAX),
                    error == null ? word : null,
                    outcome.md5(),
                    error == null ? null : word,
                    error);
        }
    }

    static ChangeSetReport of(@Nullable String id, List<Outcome> outcomes) {
        return new ChangeSetReport(id, outcomes.stream().map(Row::of).toList(), null, null, null);
    }

    static Response response(ChangeSet.Result result) {
        return result.isRefused() ? refusal(result) : RecordJson.success(of(result.id(), result.outcomes()));
    }

    /** Lists the entries that are at fault. The status is that of the fault that has to be mended first. */
    static Response refusal(ChangeSet.Result result) {
        List<Outcome> faulty =
                result.outcomes().stream().filter(each -> each.error() != null).toList();
        Outcome first =
                faulty.stream().min(Comparator.comparing(Outcome::action)).orElseThrow();
        Row row = Row.of(first);
        String message = row.groupName() + "/" + row.dataId() + ": " + row.error()
                + (faulty.size() > 1 ? "; further entries at fault: " + (faulty.size() - 1) : "")
                + "; nothing was changed";
        ChangeSetReport report = of(null, faulty);
        Response response = switch (first.action()) {
            case DENIED -> ResultBody.refusal(403, ResultBody.Code.ACCESS_DENIED, message, report);
            case INVALID -> ResultBody.refusal(400, ResultBody.Code.PARAMETER_INVALID, message, report);
            default -> ResultBody.refusal(409, ResultBody.Code.CONFLICT, message, report);
        };
        String entry = Fault.AT_ENTRY.with(row.groupName() + "/" + row.dataId());
        return response.because(result.outcomes().size() > 1 ? first.fault() + " " + entry : first.fault());
    }
}
