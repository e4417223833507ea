package io.registry.server.console;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.query.Page;
import io.registry.server.diagnostics.CheckResults;
import io.registry.server.http.Access;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/checks}: the latest health check of each persistent instance, from the member that runs them. */
final class CheckRoutes {

    /** {@code healthy} is the stored health, which follows {@code last} only after enough results in a row. */
    private record CheckRow(
            String ip, int port, String clusterName, boolean healthy, CheckResults.@Nullable Last last) {

        String address() {
            return ip + ":" + port;
        }
    }

    /** {@code member} runs the checks. It is null if they are switched off, or there is no leader that answers. */
    private record Checks(@Nullable String member, Page<CheckRow> instances) {}

    private record Query(ServiceName service, ListQuery listing) {}

    /** Shorter first, so that .9 precedes .10. */
    private static final Comparator<CheckRow> BY_ADDRESS = Comparator.<CheckRow>comparingInt(
                    row -> row.ip().length())
            .thenComparing(CheckRow::ip)
            .thenComparingInt(CheckRow::port);

    private static final Comparator<CheckRow> TROUBLE_FIRST = Comparator.comparing(CheckRow::healthy)
            .thenComparing(
                    row -> row.last() == null || Boolean.TRUE.equals(row.last().passed()))
            .thenComparing(BY_ADDRESS);

    private static final Map<String, Comparator<CheckRow>> COLUMNS = Map.of(
            "address", BY_ADDRESS, "cluster", Comparator.comparing(CheckRow::clusterName), "state", TROUBLE_FIRST);

    private static final ParamGroup<ListQuery> LISTING = ListQuery.params(COLUMNS);

    private final PersistentStore store;
    private final CheckResults results;
    private final ClusterCalls cluster;
    private final Function<Query, ClusterCalls.Results<Checks>> everywhere;

    CheckRoutes(PersistentStore store, CheckResults results, ClusterCalls cluster) {
        this.store = store;
        this.results = results;
        this.cluster = cluster;
        everywhere = cluster.define("checks", Query.class, Checks.class, this::local);
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns", Access.inspect(Subject.SERVICE))
                .get("/checks", checksOperation(), Watch.ACROSS_MEMBERS);
    }

    private Operation checksOperation() {
        return Operation.of(
                        "Lists a service's persistent instances with their latest health check, unhealthy ones first.",
                        this::checks)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(ServiceNames.SERVICE, LISTING)
                .returns(Checks.class);
    }

    private Response checks(HttpCall call) {
        Params params = call.params();
        ClusterCalls.Results<Checks> answers =
                everywhere.apply(new Query(ServiceName.of(params.get(ServiceNames.SERVICE)), params.get(LISTING)));
        Collection<Checks> all = answers.byMember().values();
        // Once the checking member has answered, the others have nothing to add.
        return all.stream()
                .filter(each -> each.member() != null)
                .findFirst()
                .map(RecordJson::success)
                .orElseGet(() -> RecordJson.success(all.iterator().next(), answers.unreachable()));
    }

    private Checks local(Query query) {
        ServiceKey service = query.service().key();
        ListQuery listing = query.listing();
        AddressSearch search = new AddressSearch(listing.search());
        boolean checking = results.isChecking();
        List<CheckRow> rows = store.state().service(service).instances().values().stream()
                .map(each -> new CheckRow(
                        each.ip(),
                        each.port(),
                        each.cluster(),
                        each.healthy(),
                        checking ? results.last(service, each.ip(), each.port()) : null))
                .filter(row -> search.match(row.ip(), row.port(), row.address(), row.clusterName()))
                .toList();
        return new Checks(
                checking ? cluster.self() : null,
                listing.page(rows, listing.order(COLUMNS, TROUBLE_FIRST), rows.size()));
    }
}
