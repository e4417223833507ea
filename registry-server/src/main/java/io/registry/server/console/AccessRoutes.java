package io.registry.server.console;

import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.DenialKind;
import io.registry.server.auth.DenialReport;
import io.registry.server.auth.Grant;
import io.registry.server.auth.Principal;
import io.registry.server.core.Core;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.query.Page;
import io.registry.server.diagnostics.CallerNames;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.SearchTerms;
import io.registry.server.http.Watch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The access mode, the caller's permissions, and the access reports of all members as one list. */
final class AccessRoutes {
    /** {@code denied} is true if the call was really denied, and null if it was only reported. */
    private record Denial(
            String user,
            String address,
            String action,
            String resource,
            String reason,
            @Nullable Boolean denied,
            @Nullable String kind) {
        /** The {@link DenialKind} follows from the reason, also in the row of a member that sends none. */
        Denial {
            kind = DenialKind.of(reason);
        }

        /** A caller without a login has one row for each reason of a real denial, whatever it last asked of each member. */
        Denial key() {
            return user.isEmpty() ? new Denial("", address, "", "", denied == null ? "" : reason, denied, null) : this;
        }
    }

    /**
     * {@code granted} is true once the user has the permission; {@code roles} are the user's.
     *
     * @param application the name that the connection of the latest call without a login declares
     * @param applicationAtAddress without such a name, an application at the same address, which may not be the caller
     */
    private record Row(
            Denial denial,
            long count,
            long lastMillis,
            boolean granted,
            List<String> roles,
            @Nullable String application,
            @Nullable String applicationAtAddress) {
        Row plus(Row other) {
            Row latest = lastMillis >= other.lastMillis ? this : other;
            String guess = applicationAtAddress == null ? other.applicationAtAddress : applicationAtAddress;
            return new Row(
                    latest.denial,
                    count + other.count,
                    latest.lastMillis,
                    granted || other.granted,
                    roles,
                    latest.application,
                    latest.application == null ? guess : null);
        }
    }

    private record Part(List<Row> rows, List<Row> denied) {}

    /**
     * In report mode the console logs in too, or its own calls would fill the report.
     *
     * @param operators null if they have the mode of the clients
     * @param nowMillis the member's time, since a browser's may be wrong
     */
    private record Mode(
            String clients, boolean loginRequired, @Nullable String operators, long nowMillis) {}

    private static final Comparator<Row> OPEN_FIRST = Comparator.comparing(Row::granted)
            .thenComparing(row -> row.denial().key().toString());
    private static final Map<String, Comparator<Row>> COLUMNS = Map.of(
            "user",
            Comparator.comparing(row -> row.denial().user()),
            "resource",
            Comparator.comparing(row -> row.denial().resource()),
            "count",
            Comparator.comparingLong(Row::count),
            "time",
            Comparator.comparingLong(Row::lastMillis));

    private static final ParamGroup<ListQuery> LISTING = ListQuery.params(COLUMNS);
    private static final Param.Given<Boolean> DENIED = Param.bool(
                    "denied", "Adds the latest calls of each caller that were really denied.")
            .orElse(false);

    private final AccessPolicy policy;
    private final AccessConfig config;
    private final Function<SearchTerms, ClusterCalls.Results<Part>> parts;

    AccessRoutes(AccessPolicy policy, AccessConfig config, DenialReport report, Core core, ClusterCalls cluster) {
        this.policy = policy;
        this.config = config;
        parts = cluster.define(
                "denials",
                SearchTerms.class,
                Part.class,
                search -> new Part(
                        local(report.lines(), null, core, search), local(policy.recentDenials(), true, core, search)));
    }

    private List<Row> local(List<DenialReport.Line> lines, @Nullable Boolean denied, Core core, SearchTerms search) {
        if (lines.isEmpty()) {
            return List.of();
        }
        CallerNames names = CallerNames.declaredOrInferred(core);
        return lines.stream()
                .map(line -> row(line, denied, names))
                .filter(row -> search.match(
                        row.denial().user(),
                        row.denial().address(),
                        row.denial().resource(),
                        Objects.requireNonNullElse(row.application(), ""),
                        Objects.requireNonNullElse(row.applicationAtAddress(), "")))
                .toList();
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/access", Access.OPEN)
                .get("/mode", modeOperation())
                .with(Access.ANY_USER)
                .get("/grants", grantsOperation().costing(Cost.URGENT_SCAN))
                .with(Access.ADMINISTER)
                .get("/denials", denialsOperation().costing(Cost.SCAN_ACROSS_MEMBERS), Watch.ACROSS_MEMBERS);
    }

    private Operation modeOperation() {
        return Operation.of("Returns the access mode, and the member's time.", call -> RecordJson.success(mode()))
                .returns(Mode.class);
    }

    private Mode mode() {
        return new Mode(
                config.clients().name().toLowerCase(Locale.ROOT),
                config.operators() != AccessConfig.Login.OPEN,
                config.operators() == config.clients()
                        ? null
                        : config.operators().name().toLowerCase(Locale.ROOT),
                policy.nowMillis());
    }

    private Operation grantsOperation() {
        return Operation.of(
                        "Lists the caller's permissions; in the mode open, one for everything.",
                        call -> RecordJson.success(policy.grants(call.caller())))
                .returns(Grant[].class);
    }

    private Row row(DenialReport.Line line, @Nullable Boolean denied, CallerNames names) {
        Account account = policy.accounts().user(line.user());
        Denial denial = new Denial(
                line.user(), line.address(), line.action(), line.resource().toString(), line.why(), denied, null);
        return new Row(
                denial,
                line.count(),
                line.lastMillis(),
                account != null
                        && line.why().equals(AccessPolicy.NOT_ALLOWED)
                        && policy.allows(Principal.user(line.user()), line.rule(), line.resource()),
                account == null ? List.of() : account.allRoles(),
                line.application(),
                line.namesCaller() ? null : names.at(line.address()));
    }

    private Operation denialsOperation() {
        return Operation.of(
                        "Lists the access reports of all members, with the permissions that are lacking.",
                        this::denials)
                .params(LISTING, DENIED)
                .returns(Page.class, Row.class);
    }

    private Response denials(HttpCall call) {
        ListQuery listing = call.params().get(LISTING);
        boolean denied = call.params().get(DENIED);
        ClusterCalls.Results<Part> results = parts.apply(listing.search());
        Map<Denial, Row> rows = new HashMap<>();
        for (Part part : results.byMember().values()) {
            List<Row> all = new ArrayList<>(part.rows());
            if (denied) {
                all.addAll(part.denied());
            }
            all.forEach(row -> rows.merge(row.denial().key(), row, Row::plus));
        }
        Comparator<Row> order = listing.order(COLUMNS, inTurns(rows.values()));
        return RecordJson.success(listing.page(rows.values(), order, rows.size()), results.unreachable());
    }

    /** The users take turns, so that one with many rows does not fill the first page. */
    private static Comparator<Row> inTurns(Collection<Row> rows) {
        Map<String, Integer> counts = new HashMap<>();
        Map<Row, Integer> turns = new HashMap<>();
        rows.stream()
                .sorted(OPEN_FIRST)
                .forEachOrdered(row -> turns.put(row, counts.merge(row.denial().user(), 1, Integer::sum)));
        return Comparator.comparing(Row::granted)
                .thenComparing(row -> turns.getOrDefault(row, 0))
                .thenComparing(OPEN_FIRST);
    }
}
