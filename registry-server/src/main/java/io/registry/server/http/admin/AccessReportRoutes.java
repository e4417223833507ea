package io.registry.server.http.admin;

import io.registry.proto.json.Utf8Json;
import io.registry.server.auth.DenialReport;
import io.registry.server.auth.Verb;
import io.registry.server.http.Access;
import io.registry.server.http.Answer;
import io.registry.server.http.Dialect;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import java.util.Locale;

/** {@code /v3/admin/core/access/report}: the calls that this node would deny if logins were required. Not in Nacos. */
public final class AccessReportRoutes {

    private static final String PATH = "/v3/admin/core/access/report";

    private final DenialReport report;

    public AccessReportRoutes(DenialReport report) {
        this.report = report;
    }

    public void addTo(Routes routes) {
        routes.add("GET", PATH, Access.ADMINISTER, Dialect.ENVELOPE, call -> ResultBody.success(lines()))
                .add("DELETE", PATH, Access.ADMINISTER, Dialect.ENVELOPE, call -> clear());
    }

    private Answer clear() {
        report.clear();
        return ResultBody.OK;
    }

    private Utf8Json lines() {
        Utf8Json body = new Utf8Json(1024)
                .beginObject()
                .field("count", report.count())
                .field("unlisted", report.unlisted())
                .name("refusals")
                .beginArray();
        for (DenialReport.Line line : report.lines()) {
            Verb verb = line.rule().verb();
            body.beginObject()
                    .field("user", line.user())
                    .field("address", line.address())
                    .field("action", verb == null ? "" : verb.name().toLowerCase(Locale.ROOT))
                    .field("resource", line.resource().toString())
                    .field("reason", line.why())
                    .field("count", line.count())
                    .field("lastMillis", line.lastMillis())
                    .endObject();
        }
        return body.endArray().endObject();
    }
}
