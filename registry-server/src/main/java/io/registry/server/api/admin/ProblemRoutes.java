package io.registry.server.api.admin;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.DenialKind;
import io.registry.server.auth.Resource;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.diagnostics.RestrictedValue;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    /** These affect every user, and name neither services nor callers. */
    private static final Set<Problem.Kind> OF_CLUSTER = Set.of(
            Problem.Kind.NO_MAJORITY,
            Problem.Kind.NOT_SERVING,
            Problem.Kind.CHANGES_REFUSED,
            Problem.Kind.STATE_STALE,
            Problem.Kind.MEMBER_DOWN);

    private final AccessPolicy policy;
    private final ClusterProblems problems;
    private final Supplier<@Nullable Problem> starting;

    /** {@code starting} says what this node is waiting for, and gives null once it has started. */
    ProblemRoutes(ClusterProblems problems, Supplier<@Nullable Problem> starting, AccessPolicy policy) {
        this.policy = policy;
        this.problems = problems;
        this.starting = starting;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/state", Access.inspect(Subject.ALL).orVisible())
                .get("/problems", problemsOperation().costing(Cost.URGENT), Watch.ACROSS_MEMBERS);
    }

    private Operation problemsOperation() {
        return Operation.of("Lists the cluster's current problems, with advice.", this::problems)
                .params(Access.VISIBLE)
                .returns(Row[].class);
    }

    private Response problems(HttpCall call) {
        List<Row> rows = new ArrayList<>();
        boolean readsEverything = policy.mayInspect(call.caller(), Resource.EVERYTHING)
                && policy.mayInspect(call.caller(), Resource.entries(Resource.ALL));
        boolean administrator = policy.isAdministrator(call.caller());
        call.await(problems.everywhere()).stream()
                .filter(report -> OF_CLUSTER.contains(report.problem().kind())
                        || policy.mayInspect(call.caller(), concerned(report.problem())))
                .forEach(report -> rows.add(row(
                        RestrictedValue.shown(withDenial(report.problem()), readsEverything, administrator),
                        report.members())));
        Problem start = starting.get();
        if (start != null) {
            rows.add(0, row(start, List.of(start.subject())));
        }
        return RecordJson.success(rows);
    }

    private static Resource concerned(Problem problem) {
        Map<String, String> values = problem.values();
        String dataId = values.get("dataId");
        if (dataId != null) {
            return Resource.of(new ConfigKey(
                    values.getOrDefault("namespaceId", Resource.ALL),
                    values.getOrDefault("groupName", Resource.ALL),
                    dataId));
        }
        return new Resource(
                values.getOrDefault("namespaceId", Resource.ALL),
                values.getOrDefault("groupName", Resource.ALL),
                values.getOrDefault("serviceName", Resource.ALL));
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

    private static Problem withDenial(Problem problem) {
        String cause = problem.values().get("cause");
        if (problem.kind() != Problem.Kind.REFUSED || cause == null) {
            return problem;
        }
        Map<String, String> values = new HashMap<>(problem.values());
        values.put("denial", DenialKind.of(cause));
        return problem.with(problem.text(), problem.advice(), values);
    }
}
