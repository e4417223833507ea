package io.registry.server.console;

import com.google.common.collect.Lists;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Grant;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.console.ClusterCalls.Results;
import io.registry.server.console.ListenerRoutes.Part;
import io.registry.server.console.ListenerRoutes.Query;
import io.registry.server.console.ListenerRoutes.Row;
import io.registry.server.core.Core;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.EntryName;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.SearchTerms;
import io.registry.server.http.ServiceNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** {@code /v3/admin/cs/config/listeners/batch}: what the listeners of many entries have made of them, in one call. */
final class ListenerBatchRoutes {

    /** The entries of a call share so many rows, and each has at least one. */
    private static final int ROWS_MAX = 2_500;

    /** So many entries are asked of the loop at once. */
    private static final int PENDING_MAX = 100;

    private static final Param.Given<String> NAMESPACE = ServiceNames.NAMESPACE;
    private static final Param.Given<Boolean> FAILING = Param.bool(
                    "failing",
                    "If true, adds the readable entries that a listener rejects or retries, also deleted ones.")
            .orElse(false);

    /** {@code md5} is that of the member that asks. */
    private record Text(String group, String dataId, String md5) {}

    private record Batch(String namespace, List<Text> texts, ListQuery listing, List<Grant> readable) {
        Query query(Text text) {
            return new Query(
                    namespace, text.group, text.dataId, text.md5, listing, null, null, null, true, readable, true);
        }
    }

    private record Parts(List<Part> parts) {}

    private record Failing(String namespace, List<EntryName> names) {}

    /**
     * The listeners of one entry, the worst first.
     *
     * @param md5 empty if the entry does not exist
     * @param unreached those that get a gray release which is older than the entry's text, and differs from it
     */
    private record EntryListeners(
            String groupName,
            String dataId,
            String md5,
            Page<Row> listeners,
            List<ListenerOutcomes> outcomes,
            int unreached) {}

    private final Core core;
    private final AccessPolicy policy;
    private final ListenerRoutes single;
    private final Function<Batch, Results<Parts>> parts;
    private final Function<Failing, Results<Failing>> failing;

    ListenerBatchRoutes(Core core, ListenerRoutes single, ClusterCalls cluster, AccessPolicy policy) {
        this.core = core;
        this.policy = policy;
        this.single = single;
        parts = cluster.define("listeners-batch", Batch.class, Parts.class, this::local);
        failing = cluster.define("listeners-failing", Failing.class, Failing.class, this::localFailures);
    }

    void addTo(Routes routes) {
        Operation batch = Operation.of(
                        "Counts the listeners of up to 2,500 entries by state, and lists the worst of each.",
                        this::batch)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(NAMESPACE, FAILING)
                .body(EntryName[].class)
                .returns(EntryListeners[].class);
        Access access = Access.browse(call -> Resource.entries(call.params().get(NAMESPACE)));
        routes.under("/v3/admin/cs/config", access.audited(Audit.NONE)).post("/listeners/batch", batch);
    }

    private Parts local(Batch batch) {
        Applications names = new Applications(core, batch.readable);
        List<Part> found = new ArrayList<>();
        for (List<Text> some : Lists.partition(batch.texts, PENDING_MAX)) {
            some.stream()
                    .map(text -> single.begin(batch.query(text), names))
                    .toList()
                    .forEach(pending -> found.add(pending.get()));
        }
        return new Parts(found);
    }

    private Failing localFailures(Failing asked) {
        return new Failing(
                asked.namespace,
                HttpCall.await(core.local().loop().call(core.configListeners()::failures), "listeners")
                        .keySet()
                        .stream()
                        .filter(key -> key.namespace().equals(asked.namespace))
                        .limit(EntryName.COUNT_MAX)
                        .map(EntryName::of)
                        .toList());
    }

    private Response batch(HttpCall call) {
        String namespace = ConfigNames.namespace(call.params().get(NAMESPACE));
        Set<ConfigKey> keys = new LinkedHashSet<>(EntryName.keys(call, namespace));
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        for (ConfigKey key : keys) {
            if (!readable.test(key)) {
                throw AccessPolicy.lacks(
                        call.caller(), Rule.INSPECT, Resource.of(key).toString());
            }
        }
        if (call.params().get(FAILING)) {
            failing.apply(new Failing(namespace, List.of())).byMember().values().stream()
                    .flatMap(each -> each.names.stream())
                    .map(name -> new ConfigKey(namespace, name.groupName(), name.dataId()))
                    .filter(readable)
                    .distinct()
                    .limit(EntryName.COUNT_MAX)
                    .forEach(keys::add);
        }
        PersistentState state = core.local().store().state();
        List<Text> texts = keys.stream()
                .map(key -> {
                    ConfigEntry entry = state.texts(key).plain();
                    return new Text(key.group(), key.dataId(), entry == null ? "" : entry.md5());
                })
                .toList();
        int rows = Math.min(Paging.SIZE_MAX, Math.max(1, ROWS_MAX / Math.max(1, texts.size())));
        Batch batch = new Batch(
                namespace, texts, new ListQuery(SearchTerms.NONE, "", 1, rows), policy.readable(call.caller()));
        Results<Parts> results = parts.apply(batch);
        List<EntryListeners> answer = new ArrayList<>();
        for (Text text : texts) {
            List<Part> all = results.byMember().values().stream()
                    .map(each -> each.parts.get(answer.size()))
                    .toList();
            answer.add(merged(state, batch, text, all));
        }
        return RecordJson.success(answer, results.unreachable());
    }

    private static EntryListeners merged(PersistentState state, Batch batch, Text text, Collection<Part> all) {
        ConfigKey key = new ConfigKey(batch.namespace, text.group, text.dataId);
        List<ListenerOutcomes> outcomes =
                ListenerOutcomes.summed(all.stream().flatMap(part -> Objects.requireNonNull(part.outcomes()).stream()));
        List<String> outdated = state.texts(key).gray().all().stream()
                .filter(release -> release.replacesEdit(
                        state.texts(key).plain(), state.history().versions(key)))
                .map(GrayRelease::name)
                .toList();
        return new EntryListeners(
                text.group,
                text.dataId,
                text.md5,
                batch.listing.page(
                        all.stream().flatMap(part -> part.first().stream()).toList(),
                        ListenerRoutes.WORST_FIRST,
                        all.stream().mapToInt(Part::total).sum()),
                outcomes,
                outcomes.stream()
                        .filter(each -> outdated.contains(each.grayName()))
                        .flatMap(each -> each.states().values().stream())
                        .reduce(0, Integer::sum));
    }
}
