package io.registry.server.mirror.report;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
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
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import io.registry.server.mirror.report.Difference.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/core/mirror}: the members' connections, the latest comparison and the verdicts. It never calls the other side. */
public final class ReportRoutes {

    /**
     * @param namespaces empty for all
     * @param permanent true or null
     */
    record Settings(
            List<String> servers,
            String direction,
            List<String> namespaces,
            @Nullable Boolean permanent) {}

    /**
     * What a member with a mirror contributes. Only the one that compares has findings.
     *
     * @param omitted whether the comparison has left out the query's namespace
     * @param move the verdict by the {@link Remarks} alone
     */
    record Part(
            Settings settings,
            MemberLink link,
            @Nullable Findings findings,
            boolean omitted,
            Verdict move,
            Verdict switchOff) {}

    private record Reply(@Nullable Part part) {}

    record Report(
            Verdict move,
            Verdict switchOff,
            @Nullable Settings settings,
            List<MemberLink> links,
            @Nullable Findings comparison) {}

    private static final PeerCall<Findings.Query, Reply> REPORT =
            PeerCall.json("mirror.report", Findings.Query.class, Reply.class);

    private static final Param<String> NAMESPACE =
            Param.text("namespaceId", "Only this namespace, in the verdicts too; by default all.");
    private static final Param<State> STATE =
            Param.choice("state", "Lists only the services in this state.", List.of(State.values()), State::toString);
    private static final Param<Findings.Side> SIDE = Param.choice(
            "side",
            "Lists only the services whose ephemeral instances are registered on this side.",
            List.of(Findings.Side.values()),
            Findings.Side::toString);
    private static final ParamGroup<Paging> PAGING = PageParams.of(
            PageParams.positive(PageParams.NUMBER).orElse(1),
            PageParams.positive(PageParams.SIZE)
                    .where(size -> size <= Paging.SIZE_MAX, "at most " + Paging.SIZE_MAX)
                    .orElse(50));

    private final Members members;
    private final AccessPolicy policy;

    /** {@code watch} is null on a member without a mirror, which still reports that of the others. */
    public ReportRoutes(Members members, AccessPolicy policy, @Nullable MirrorWatch watch) {
        this.members = members;
        this.policy = policy;
        members.handle(REPORT, query -> new Reply(watch == null ? null : watch.part(query)));
    }

    public void addTo(Routes routes) {
        routes.under("/v3/admin/core", Access.inspect(Subject.NAMESPACE_OR_ALL))
                .get("/mirror", reportOperation(), Watch.ACROSS_MEMBERS);
    }

    private Operation reportOperation() {
        return Operation.of(
                        "Says what differs between the mirror's sides, who is on which, and whether it is safe to move.",
                        this::report)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(NAMESPACE, STATE, SIDE, SearchTerms.PARAM, PAGING)
                .returns(Report.class);
    }

    private Response report(HttpCall call) {
        Params params = call.params();
        Findings.Query query = new Findings.Query(
                params.get(NAMESPACE),
                params.get(STATE),
                params.get(SIDE),
                params.get(SearchTerms.PARAM),
                params.get(PAGING));
        List<Part> parts = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (MemberResult<Reply> result : call.await(members.askAll(REPORT, query))) {
            Reply reply = result.value();
            if (reply != null && reply.part() != null) {
                parts.add(reply.part());
            } else if (reply == null) {
                unreachable.add(result.member().http());
            }
        }
        boolean namesEntries = policy.mayInspect(
                call.caller(), Resource.entries(Objects.requireNonNullElse(query.namespace(), Resource.ALL)));
        return RecordJson.success(report(parts, query, namesEntries), unreachable);
    }

    static Report report(List<Part> parts, Findings.Query query, boolean namesEntries) {
        if (parts.isEmpty()) {
            return new Report(Verdict.NO_MIRROR, Verdict.NO_MIRROR, null, List.of(), null);
        }
        // The parts are in the order of the members, so every member chooses the same while two compare.
        Part chosen = parts.stream()
                .filter(part -> part.findings() != null)
                .findFirst()
                .orElse(parts.get(0));
        Settings settings = chosen.settings();
        List<String> covered = settings.namespaces();
        if (query.namespace() != null && !covered.isEmpty() && !covered.contains(query.namespace())) {
            return new Report(Verdict.NOT_MIRRORED, Verdict.NOT_MIRRORED, null, List.of(), null);
        }
        if (chosen.omitted()) {
            return new Report(Verdict.NO_NAMESPACE, Verdict.NO_NAMESPACE, null, List.of(), null);
        }
        Findings findings =
                Objects.requireNonNullElseGet(chosen.findings(), () -> Findings.of(Comparer.Comparison.NONE, query));
        List<MemberLink> links = parts.stream().map(Part::link).toList();
        // The caller may lack the right to learn of other namespaces.
        Settings shown = query.namespace() == null
                ? settings
                : new Settings(
                        settings.servers(), settings.direction(), List.of(query.namespace()), settings.permanent());
        if (settings.permanent() != null) {
            return new Report(Verdict.PERMANENT, Verdict.PERMANENT, shown, links, findings);
        }
        Verdict move = Verdict.onMoving(settings.direction(), links, findings, chosen.move());
        Verdict switchOff = Verdict.onSwitchingOff(
                query.namespace() == null && !covered.isEmpty(), links, findings, chosen.switchOff());
        return new Report(
                namesEntries ? move : move.withoutNamesOfEntries(),
                namesEntries ? switchOff : switchOff.withoutNamesOfEntries(),
                shown,
                links,
                findings);
    }
}
