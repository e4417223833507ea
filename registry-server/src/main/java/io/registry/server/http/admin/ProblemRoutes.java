package io.registry.server.http.admin;

import io.registry.proto.json.Utf8Json;
import io.registry.server.cluster.Problem;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.http.Access;
import io.registry.server.http.Answer;
import io.registry.server.http.Dialect;
import io.registry.server.http.HttpCall;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import java.util.List;

/** {@code /v3/admin/core/state/problems}: the cluster's current problems. Not in Nacos. */
public final class ProblemRoutes {

    private final ClusterProblems problems;

    public ProblemRoutes(ClusterProblems problems) {
        this.problems = problems;
    }

    public void addTo(Routes routes) {
        routes.add(
                "GET", "/v3/admin/core/state/problems", Access.inspect(Subject.ALL), Dialect.ENVELOPE, this::problems);
    }

    private Answer problems(HttpCall call) {
        List<ClusterProblems.Report> all = call.await(problems.everywhere());
        Utf8Json body = new Utf8Json(1024).beginArray();
        for (ClusterProblems.Report seen : all) {
            Problem problem = seen.problem();
            body.beginObject()
                    .field("severity", problem.severity().externalName())
                    .field("kind", problem.kind().externalName())
                    .field("subject", problem.subject())
                    .field("text", problem.text())
                    .field("advice", problem.advice())
                    .field("sinceMillis", problem.sinceMillis())
                    .name("members")
                    .beginArray();
            seen.members().forEach(body::value);
            body.endArray().endObject();
        }
        return ResultBody.success(body.endArray());
    }
}
