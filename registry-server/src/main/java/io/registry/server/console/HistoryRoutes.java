package io.registry.server.console;

import io.registry.api.model.ServiceKey;
import io.registry.server.audit.AuditEntry;
import io.registry.server.audit.AuditLog;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Rule;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.http.Access;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.AuditParams;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.SearchTerms;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/history}: the audit logs of all members as one list, and a service as it was. */
final class HistoryRoutes {

    /** Of 16 MB each. */
    private static final int REWIND_SCANS_MAX = 16;

    private static final Pattern CURSOR = Pattern.compile("(.{1,300})~(\\d{1,18})");
    private static final Pattern SYNONYM_LINES = Pattern.compile("(?:\\S{1,100}+ .{1,100}+(?:\\n|$)){1,200}");
    private static final Comparator<RewindRow> BY_ADDRESS = Comparator.comparing(RewindRow::ip)
            .thenComparingInt(RewindRow::port)
            .thenComparing(RewindRow::clusterName)
            .thenComparing(RewindRow::clientId);

    private static final Map<String, Comparator<RewindRow>> COLUMNS = Map.of("address", BY_ADDRESS);

    private static final ParamGroup<ListQuery> LISTING = ListQuery.params(COLUMNS);
    private static final Param<String> IP = Param.text("ip", "Only entries about this address or network.");
    private static final Param.Given<Integer> PORT =
            Param.integer("port", "Only entries about this port; 0 means any.").orElse(0);
    private static final Param<String> DETAIL = Param.text("detail", "Only entries with exactly this detail.");
    private static final Param.Given<Boolean> AUDIT = Param.bool(
                    "audit",
                    "Includes callers, their parameters, denials, and calls about no service or address. Needs an administrator.")
            .orElse(false);
    private static final Param.Given<Boolean> FOLD = Param.bool(
                    "fold", "Leaves out Dubbo's writes of its generated entries, and counts those that the page skips.")
            .orElse(false);
    private static final Param<Map<String, List<String>>> SYNONYMS = Param.text(
                    "synonyms",
                    "Lines such as 'removed gone|*': this word of the search also finds the entries whose"
                            + " kind|cause|detail fits the pattern.")
            .where(
                    text -> SYNONYM_LINES.matcher(text).matches(),
                    "up to 200 lines, each with a word and a pattern of up to 100 characters")
            .map(text -> text.lines()
                    .map(line -> line.split(" ", 2))
                    .collect(Collectors.groupingBy(
                            line -> line[0], Collectors.mapping(line -> line[1], Collectors.toList()))));
    private static final Param.Given<Integer> LIMIT = PageParams.positive(
                    Param.integer("limit", "Entries per page; more than " + Paging.SIZE_MAX + " count as that many."))
            .orElse(50);
    private static final Param<String> BEFORE = Param.text("before", "The value of next from the previous page.");
    private static final Param.Given<Long> AT = Param.longInteger(
                    "atMillis",
                    "The time, in epoch milliseconds. If this member's log does not cover it, complete is false.")
            .required();

    private record Query(MemberHistory.Filter filter, Map<String, Long> cursors) {}

    private record History(
            List<HistoryMerge.Row> entries,
            @Nullable String next,
            @Nullable Integer folded) {}

    private record Past(boolean complete, Page<RewindRow> instances) {}

    private final AuditLog log;
    private final AccessPolicy policy;
    private final ClientCatalog clients;
    private final Function<Query, ClusterCalls.Results<MemberHistory.Part>> parts;

    HistoryRoutes(
            AuditLog log, ServiceManager services, ClientCatalog clients, AccessPolicy policy, ClusterCalls cluster) {
        this.policy = policy;
        this.log = log;
        this.clients = clients;
        MemberHistory local = new MemberHistory(log, services);
        parts = cluster.define(
                "history",
                Query.class,
                MemberHistory.Part.class,
                query -> local.read(query.filter(), query.cursors().getOrDefault(cluster.self(), Long.MAX_VALUE)));
    }

    void addTo(Routes routes) {
        Access access = Access.inspect(Subject.SERVICE_OR_ALL)
                .orVisible()
                .except(call -> call.params().get(AUDIT), Rule.ADMINISTER);
        routes.under("/v3/admin/ns/history", access)
                .get("", historyOperation(), Watch.ACROSS_MEMBERS)
                .with(Access.inspect(Subject.SERVICE))
                .get("/service", pastOperation());
    }

    private Operation historyOperation() {
        return Operation.of("Lists the audit logs of all members, merged, newest first.", this::history)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(ServiceScope.PARAMS, IP, PORT, AuditParams.KIND, DETAIL, SearchTerms.PARAM, SYNONYMS)
                .params(AuditParams.FROM, AuditParams.TO, AUDIT, FOLD, Access.VISIBLE, LIMIT, BEFORE)
                .returns(History.class);
    }

    private Response history(HttpCall call) {
        Params params = call.params();
        int limit = Math.min(Paging.SIZE_MAX, params.get(LIMIT));
        AuditEntry.Kind kind = params.get(AuditParams.KIND);
        ServiceScope scope = params.get(ServiceScope.PARAMS);
        MemberHistory.Filter filter = new MemberHistory.Filter(
                scope.namespace(),
                scope.service(),
                params.get(IP),
                params.get(PORT),
                kind == null ? null : kind.externalName(),
                params.get(DETAIL),
                params.get(SearchTerms.PARAM),
                params.get(AuditParams.FROM),
                params.get(AuditParams.TO),
                params.get(AUDIT),
                policy.readable(call.caller()),
                limit,
                params.get(FOLD),
                scope.name(),
                params.get(SYNONYMS));
        Map<String, Long> cursors = cursors(params.get(BEFORE));
        ClusterCalls.Results<MemberHistory.Part> results = parts.apply(new Query(filter, cursors));
        HistoryMerge merge = new HistoryMerge(results.byMember());
        List<HistoryMerge.Row> rows = merge.take(limit);
        // An unreachable member keeps its position.
        cursors.putAll(merge.cursors());
        int folded = results.byMember().entrySet().stream()
                .mapToInt(each -> each.getValue().foldedUpTo(cursors.getOrDefault(each.getKey(), 0L)))
                .sum();
        boolean more = merge.cursors().values().stream().anyMatch(cursor -> cursor > 0);
        String next = cursors.entrySet().stream()
                .map(each -> each.getKey() + "~" + each.getValue())
                .collect(Collectors.joining(","));
        return RecordJson.success(
                new History(rows, more ? next : null, filter.fold() ? folded : null), results.unreachable());
    }

    private static Map<String, Long> cursors(@Nullable String text) {
        Map<String, Long> cursors = new TreeMap<>();
        if (text != null) {
            for (String part : text.split(",", 64)) {
                Matcher cursor = CURSOR.matcher(part);
                if (!cursor.matches()) {
                    throw BEFORE.refusal(text, "the 'next' of the previous page");
                }
                cursors.put(cursor.group(1), Long.parseLong(cursor.group(2)));
            }
        }
        return cursors;
    }

    private Operation pastOperation() {
        return Operation.of(
                        "Lists the registrations of a service at a past time, without weights, overrides or drains.",
                        this::past)
                .params(ServiceNames.SERVICE, AT, LISTING)
                .returns(Past.class);
    }

    private Response past(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        ListQuery listing = params.get(LISTING);
        Comparator<RewindRow> order = listing.order(COLUMNS, BY_ADDRESS);
        long atMillis = params.get(AT);
        // The present comes first: undoing a change that it lacks is harmless, missing one that it has is not.
        PastRegistrations rewind =
                new PastRegistrations(ServiceName.of(service), atMillis, clients.publishedIn(service));
        call.await(log.written());
        long before = Long.MAX_VALUE;
        for (int i = 0; i < REWIND_SCANS_MAX && before > 0 && !rewind.isDone(); i++) {
            before = log.scan(before, rewind);
        }
        AddressSearch search = new AddressSearch(listing.search());
        List<RewindRow> rows = rewind.rows().stream()
                .filter(row -> search.match(row.ip(), row.port(), row.ip() + ":" + row.port(), row.clusterName()))
                .toList();
        return RecordJson.success(new Past(rewind.isComplete(), listing.page(rows, order, rows.size())));
    }
}
