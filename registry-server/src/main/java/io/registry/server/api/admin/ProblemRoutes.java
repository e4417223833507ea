package io.registry.server.api.admin;

import io.registry.server.core.member.Problem;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/core/state/problems}: the cluster's current problems. Not in Nacos. */
final class ProblemRoutes {

    record Row(
            String severity,
            String kind,
            String subject,
            String text,
            String advice,
            long sinceMillis,
            @Nullable String reason,
            Map<String, String> values,
            List<String> members) {}

    private final ClusterProblems problems;
    private final Supplier<@Nullable Problem> starting;

    /** {@code starting} says what this node is waiting for, and gives null once it has started. */
    ProblemRoutes(ClusterProblems problems, Supplier<@Nullable Problem> starting) {
        this.problems = problems;
        this.starting = starting;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/state", Access.inspect(Subject.ALL))
                .get("/problems", problemsOperation(), Watch.ACROSS_MEMBERS);
    }

    private Operation problemsOperation() {
        return Operation.of("Lists the cluster's current problems, with advice.", this::problems)
                .returns(Row[].class);
    }

    private Response problems(HttpCall call) {
        List<Row> rows = new ArrayList<>();
        call.await(problems.everywhere()).forEach(report -> rows.add(row(report.problem(), report.members())));
        Problem start = starting.get();
        if (start != null) {
            rows.add(0, row(start, List.of(start.subject())));
        }
        return RecordJson.success(rows);
    }

    private static Row row(Problem problem, List<String> members) {
        return new Row(
                problem.severity().externalName(),
                problem.kind().externalName(),
                problem.subject(),
                problem.text(),
                problem.advice(),
                problem.sinceMillis(),
                problem.reason().isEmpty() ? null : problem.reason(),
                problem.values(),
                members);
    }
}
