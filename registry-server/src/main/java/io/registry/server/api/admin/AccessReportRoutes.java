package io.registry.server.api.admin;

import io.registry.server.auth.DenialReport;
import io.registry.server.http.Access;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import java.util.List;

/** {@code /v3/admin/core/access/report}: the calls that this node would deny if logins were required. Not in Nacos. */
final class AccessReportRoutes {

    record Report(long count, long unlisted, List<Row> refusals) {}

    record Row(
            String user, String address, String action, String resource, String reason, long count, long lastMillis) {}

    private final DenialReport report;

    AccessReportRoutes(DenialReport report) {
        this.report = report;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/access/report", Access.ADMINISTER)
                .get("", reportOperation())
                .delete("", clearOperation());
    }

    private Operation clearOperation() {
        return Operation.of("Clears this member's access report.", call -> clear())
                .returns(String.class);
    }

    private Response clear() {
        report.clear();
        return ResultBody.OK;
    }

    private Operation reportOperation() {
        return Operation.of(
                        "Lists the calls that this member would deny if logins were required.",
                        call -> RecordJson.success(lines()))
                .returns(Report.class);
    }

    private Report lines() {
        List<Row> rows = report.lines().stream().map(AccessReportRoutes::row).toList();
        return new Report(report.count(), report.unlisted(), rows);
    }

    private static Row row(DenialReport.Line line) {
        String resource = line.resource().toString();
        return new Row(
                line.user(), line.address(), line.action(), resource, line.why(), line.count(), line.lastMillis());
    }
}
