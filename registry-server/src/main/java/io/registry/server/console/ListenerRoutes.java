package io.registry.server.console;

import io.registry.server.auth.Resource;
import io.registry.server.core.Core;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.persistent.ConfigEntry;
import io.registry.server.core.persistent.ConfigKey;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.query.Page;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Watch;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** {@code /v3/admin/cs/config/listeners}: who listens to an entry on any member, and whether each has its newest text. */
final class ListenerRoutes {
    private static final int SCANNED_MAX = 100_000;

    private record Row(String ip, String application, String protocol, String member, String md5, boolean current) {}

    private record Query(String namespace, String group, String dataId, String md5, ListQuery listing) {}

    private record Part(int total, int behind, List<Row> first) {}

    /** {@code entryId} changes with each write. It and {@code md5} are empty if the entry does not exist. */
    private record Listeners(String md5, String entryId, int behind, Page<Row> listeners) {}

    private static final Comparator<Row> BEHIND_FIRST = Comparator.comparing(Row::current)
            .thenComparing(Row::application)
            .thenComparing(Row::ip)
            .thenComparing(Row::member);
    private static final Map<String, Comparator<Row>> COLUMNS = Map.of(
            "state",
            Comparator.comparing(Row::current),
            "application",
            Comparator.comparing(Row::application),
            "address",
            Comparator.comparing(Row::ip),
            "member",
            Comparator.comparing(Row::member));

    private static final ParamGroup<ListQuery> LISTING = ListQuery.params(COLUMNS);
    private static final Param.Given<String> GROUP =
            Param.text("groupName", "The group of the entry.").required();
    private static final Param.Given<String> DATA_ID =
            Param.text("dataId", "The name of the entry.").required();

    private final Core core;
    private final Function<Query, ClusterCalls.Results<Part>> parts;

    ListenerRoutes(Core core, ConfigListeners.Polls polls, ClusterCalls cluster) {
        this.core = core;
        parts = cluster.define("listeners", Query.class, Part.class, query -> local(query, polls, cluster.self()));
    }

    void addTo(Routes routes) {
        Access access = Access.inspect(call -> Resource.of(new ConfigKey(
                call.params().text("namespaceId", ""),
                call.params().text("groupName", Resource.ALL),
                call.params().text("dataId", Resource.ALL))));
        routes.under("/v3/admin/cs/config", access).get("/listeners", listenersOperation(routes), Watch.ACROSS_MEMBERS);
    }

    private Part local(Query query, ConfigListeners.Polls polls, String member) {
        int depth = query.listing().depth();
        ConfigKey key = new ConfigKey(query.namespace(), query.group(), query.dataId());
        List<Row> rows =
                HttpCall.await(core.configListeners().list(key, SCANNED_MAX, polls), "listeners").listeners().stream()
                        .filter(each -> query.listing().search().match(each.address(), each.application()))
                        .map(each -> new Row(
                                each.address(),
                                Consumers.truncate(each.application()),
                                each.protocol().label(),
                                member,
                                each.md5(),
                                each.md5().equals(query.md5())))
                        .sorted(query.listing().order(COLUMNS, BEHIND_FIRST))
                        .toList();
        return new Part(
                rows.size(),
                (int) rows.stream().filter(row -> !row.current()).count(),
                rows.stream().limit(depth).toList());
    }

    private Operation listenersOperation(Routes routes) {
        return Operation.of(
                        "Lists the listeners of an entry, up to row 2,000, and whether each has its newest text.",
                        routes.limitedAcrossMembers(this::listeners))
                .params(DATA_ID, GROUP, ServiceNames.NAMESPACE, LISTING)
                .returns(Listeners.class);
    }

    private Response listeners(HttpCall call) {
        Params params = call.params();
        ConfigKey key = ConfigNames.key(params.get(ServiceNames.NAMESPACE), params.get(GROUP), params.get(DATA_ID));
        ListQuery listing = params.get(LISTING);
        Comparator<Row> order = listing.order(COLUMNS, BEHIND_FIRST);
        ConfigEntry entry = core.local().store().state().configuration().get(key);
        String md5 = entry == null ? "" : entry.md5();
        ClusterCalls.Results<Part> results =
                parts.apply(new Query(key.namespace(), key.group(), key.dataId(), md5, listing.head()));
        Collection<Part> all = results.byMember().values();
        Page<Row> page = listing.merged(
                all.stream().flatMap(part -> part.first().stream()).toList(),
                order,
                all.stream().mapToInt(Part::total).sum());
        return RecordJson.success(
                new Listeners(
                        md5,
                        entry == null ? "" : Long.toString(entry.writeId() & Long.MAX_VALUE),
                        all.stream().mapToInt(Part::behind).sum(),
                        page),
                results.unreachable());
    }
}
