package io.registry.server.api.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.server.audit.AuditEntry;
import io.registry.server.audit.AuditLog;
import io.registry.server.audit.AuditPage;
import io.registry.server.audit.AuditQuery;
import io.registry.server.http.Access;
import io.registry.server.http.AuditParams;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/core/ops/flight}: searches this node's audit log. Not in Nacos. */
final class AuditRoutes {

    private static final int LIMIT_MAX = 1_000;

    private static final Param<String> NAMESPACE =
            Param.text("namespaceId", "Only entries of this namespace. With serviceName, the default is public.");
    private static final Param<String> IP = Param.text("ip", "Only entries about instances with this address.");
    private static final Param.Given<Integer> PORT = Param.integer(
                    "port", "Only entries about instances with this port; 0 means any.")
            .orElse(0);
    private static final Param<String> USER =
            Param.text("user", "Only entries of this caller; for a user, also those of its API tokens.");
    private static final Param.Given<Long> BEFORE = Param.natural(
                    "before", "The value of next from the previous page, which may be short or empty.")
            .orElse(Long.MAX_VALUE);
    private static final Param.Given<Integer> LIMIT = Param.integer(
                    "limit", "Entries per page, 1 to " + LIMIT_MAX + ".")
            .map(AuditRoutes::checkLimit)
            .orElse(100);

    /** {@code next} is absent on the last page. */
    record Entries(
            long dropped, List<Row> entries, @Nullable Long next) {}

    /** An {@link AuditEntry} without the fields that do not apply. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Row(
            long number,
            long atMillis,
            String kind,
            @Nullable String namespaceId,
            @Nullable String groupName,
            @Nullable String serviceName,
            @Nullable String ip,
            @Nullable Integer port,
            @Nullable String clusterName,
            @Nullable String clientId,
            @Nullable String node,
            @Nullable String via,
            @Nullable String protocol,
            @Nullable String address,
            @Nullable String user,
            @Nullable String cause,
            @Nullable String detail,
            @Nullable Long count,
            @Nullable String resource) {}

    private final AuditLog auditLog;

    AuditRoutes(AuditLog auditLog) {
        this.auditLog = auditLog;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/ops/flight", Access.ADMINISTER).get("", searchOperation());
    }

    private Operation searchOperation() {
        return Operation.of("Searches this member's audit log, newest entries first.", this::search)
                .params(NAMESPACE, ServiceNames.GROUP, ServiceNames.NAME, IP, PORT, USER)
                .params(AuditParams.KIND, AuditParams.FROM, AuditParams.TO, BEFORE, LIMIT)
                .returns(Entries.class);
    }

    private Response search(HttpCall call) {
        Params params = call.params();
        String service = params.get(ServiceNames.NAME);
        AuditQuery query = new AuditQuery(
                params.get(NAMESPACE),
                service == null ? null : ServiceNames.key(params, service),
                params.get(IP),
                params.get(PORT),
                params.get(USER),
                params.get(AuditParams.KIND),
                params.get(AuditParams.FROM),
                params.get(AuditParams.TO),
                params.get(BEFORE),
                params.get(LIMIT));
        call.await(auditLog.written());
        AuditPage page = auditLog.search(query);
        List<Row> rows = page.entries().stream().map(AuditRoutes::row).toList();
        return RecordJson.success(new Entries(auditLog.droppedCount(), rows, page.next() > 0 ? page.next() : null));
    }

    static Row row(AuditEntry entry) {
        return new Row(
                entry.number(),
                entry.atMillis(),
                entry.kind().externalName(),
                entry.namespace(),
                entry.group(),
                entry.service(),
                entry.ip(),
                entry.port() == 0 ? null : entry.port(),
                entry.cluster(),
                entry.client(),
                entry.node(),
                entry.via(),
                entry.protocol(),
                entry.address(),
                entry.user(),
                entry.cause(),
                entry.detail(),
                entry.count() == 0 ? null : entry.count(),
                entry.resource());
    }

    private static int checkLimit(int limit) {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw LIMIT.refusal(limit, "1 to " + LIMIT_MAX);
        }
        return limit;
    }
}
