package io.registry.server.api.config;

import com.google.common.collect.Iterators;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.EntryDifferences;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the entries of two namespaces by their names, in one state of the store. The filter chooses among the entries
 * of the first namespace and those that only the other has. A name counts only if the caller may read it in both.
 */
final class NamespaceComparison {

    /** In the order of the list. */
    private enum State {
        DIFFERENT("different"),
        ONLY_HERE("onlyHere"),
        ONLY_THERE("onlyThere"),
        EQUAL("equal");

        final String word;

        State(String word) {
            this.word = word;
        }
    }

    private static final Param.Given<String> OTHER = Param.text("otherNamespaceId", "The namespace to compare with.")
            .map(id -> ConfigNames.namespace("otherNamespaceId", id))
            .required();
    private static final Param<State> STATE = Param.choice(
            "state", "Lists only these entries; the counts cover all.", List.of(State.values()), state -> state.word);
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    static final ParamGroup<Query> QUERY = ParamGroup.of(
            params ->
                    new Query(params.get(EntryFilter.PARAMS), params.get(OTHER), params.get(STATE), params.get(PAGING)),
            EntryFilter.PARAMS,
            OTHER,
            STATE,
            PAGING);

    record Query(EntryFilter filter, String other, @Nullable State state, Paging paging) {}

    record Report(int different, int onlyHere, int onlyThere, int equal, Page<Row> entries) {}

    /** {@code id} is that of the entry in the first namespace. */
    record Row(@Nullable String id, String groupName, String dataId, String state, List<String> differences) {}

    /** {@code keys} is left out unless both texts can be read by key; {@code omitted} counts further ones. */
    record KeyRow(
            String groupName,
            String dataId,
            String state,
            @Nullable List<KeyComparison.Difference> keys,
            int omitted) {}

    /** What one call parses, and how many entries and keys it returns. */
    private static final double PARSED_CHARS_MAX = 2 << 20;

    private static final double ROWS_MAX = 2_500;

    private final ConfigOperator configuration;
    private final AccessPolicy policy;
    private final KeyComparison byKey;

    NamespaceComparison(ConfigOperator configuration, AccessPolicy policy, LongSupplier nanos) {
        this.configuration = configuration;
        this.policy = policy;
        this.byKey = new KeyComparison(configuration.encryption(), nanos);
    }

    Operation byKeyOperation(UnaryOperator<Handler> consistentIfAsked) {
        return Operation.of(
                        "Compares the texts of two namespaces by key: properties, YAML and JSON. Returns the entries that"
                                + " differ, in parts.",
                        consistentIfAsked.apply(this::compareByKey))
                .costing(ConfigParams::costOfScan)
                .params(EntryFilter.PARAMS, OTHER, EntryScan.SHOW_SECRETS, EntryScan.CURSOR, ConfigParams.CONSISTENT)
                .returns(EntryScan.class, KeyRow.class);
    }

    /** Returns the names to compare in order, as keys of the first namespace. The route has authorized that one. */
    private Iterator<ConfigKey> names(HttpCall call, SortedMap<ConfigKey, ConfigEntry> all, ConfigKey first) {
        EntryFilter filter = call.params().get(EntryFilter.PARAMS);
        String here = ConfigNames.namespace(filter.namespace());
        String there = call.params().get(OTHER);
        ConfigBatches.authorize(policy, call, Rule.BROWSE, List.of(in(there, filter.scope())));
        configuration.checkComplete("more to compare");
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        Predicate<ConfigKey> inBoth = key -> readable.test(in(here, key)) && readable.test(in(there, key));
        Stream<ConfigKey> ofHere =
                filter.matches(all.tailMap(in(here, first)), inBoth).map(Map.Entry::getKey);
        Stream<ConfigKey> onlyThere = ConfigKey.within(there, all).tailMap(in(there, first)).entrySet().stream()
                .map(each -> Map.entry(in(here, each.getKey()), each.getValue()))
                .filter(each -> !all.containsKey(each.getKey()) && inBoth.test(each.getKey()))
                .filter(filter.test())
                .map(Map.Entry::getKey);
        return Iterators.mergeSorted(List.of(ofHere.iterator(), onlyThere.iterator()), Comparator.naturalOrder());
    }

    private Response compareByKey(HttpCall call) {
        String there = call.params().get(OTHER);
        boolean showSecrets = call.params().get(EntryScan.SHOW_SECRETS);
        SortedMap<ConfigKey, ConfigEntry> all = configuration.all();
        return RecordJson.success(EntryScan.<KeyRow>of(names(call, all, EntryScan.first(call)), (key, rows) -> {
            ConfigEntry one = all.get(key);
            ConfigEntry other = all.get(in(there, key));
            if (one == null || other == null) {
                rows.add(new KeyRow(key.group(), key.dataId(), state(key, one, other).word, null, 0));
                return 1 / ROWS_MAX;
            }
            if (!EntryDifferences.between(configuration.encryption(), key, one, other)
                    .contains("content")) {
                return 0;
            }
            KeyComparison.Result result = byKey.between(key, one, other, showSecrets);
            if (result == null) {
                rows.add(new KeyRow(key.group(), key.dataId(), State.DIFFERENT.word, null, 0));
            } else if (!result.keys().isEmpty()) {
                rows.add(new KeyRow(key.group(), key.dataId(), State.DIFFERENT.word, result.keys(), result.omitted()));
            }
            return (one.content().length() + other.content().length()) / PARSED_CHARS_MAX
                    + (1 + (result == null ? 0 : result.keys().size())) / ROWS_MAX;
        }));
    }

    Response compare(HttpCall call) {
        Query query = call.params().get(QUERY);
        String there = query.other();
        SortedMap<ConfigKey, ConfigEntry> all = configuration.all();
        Map<State, List<ConfigKey>> found = new EnumMap<>(State.class);
        names(call, all, EntryScan.START)
                .forEachRemaining(key -> found.computeIfAbsent(
                                state(key, all.get(key), all.get(in(there, key))), any -> new ArrayList<>())
                        .add(key));
        Function<State, List<ConfigKey>> keys = state -> found.getOrDefault(state, List.of());
        Page<ConfigKey> page = query.paging()
                .of(
                        query.state() == null
                                ? found.values().stream().flatMap(List::stream).toList()
                                : keys.apply(query.state()));
        return RecordJson.success(new Report(
                keys.apply(State.DIFFERENT).size(),
                keys.apply(State.ONLY_HERE).size(),
                keys.apply(State.ONLY_THERE).size(),
                keys.apply(State.EQUAL).size(),
                PageBody.rows(page, key -> row(key, all.get(key), all.get(in(there, key))))));
    }

    private static ConfigKey in(String namespace, ConfigKey key) {
        return new ConfigKey(namespace, key.group(), key.dataId());
    }

    private State state(ConfigKey key, @Nullable ConfigEntry here, @Nullable ConfigEntry there) {
        if (here == null || there == null) {
            return here == null ? State.ONLY_THERE : State.ONLY_HERE;
        }
        return EntryDifferences.between(configuration.encryption(), key, here, there)
                        .isEmpty()
                ? State.EQUAL
                : State.DIFFERENT;
    }

    private Row row(ConfigKey key, @Nullable ConfigEntry here, @Nullable ConfigEntry there) {
        List<String> differences = here == null || there == null
                ? List.of()
                : EntryDifferences.between(configuration.encryption(), key, here, there);
        String id = here == null ? null : Long.toString(here.id());
        return new Row(id, key.group(), key.dataId(), state(key, here, there).word, differences);
    }
}
