package io.registry.server.api.config;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.HttpCall;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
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

    record Row(String groupName, String dataId, String state, List<String> differences) {}

    private final ConfigOperator configuration;
    private final AccessPolicy policy;

    NamespaceComparison(ConfigOperator configuration, AccessPolicy policy) {
        this.configuration = configuration;
        this.policy = policy;
    }

    /** The route has authorized the first namespace. */
    Response compare(HttpCall call) {
        Query query = call.params().get(QUERY);
        String here = ConfigNames.namespace(query.filter().namespace());
        String there = query.other();
        ConfigBatches.authorize(
                policy, call, Rule.BROWSE, List.of(in(there, query.filter().scope())));
        configuration.checkComplete("more to compare");
        SortedMap<ConfigKey, ConfigEntry> all = configuration.all();
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        Predicate<ConfigKey> inBoth = key -> readable.test(in(here, key)) && readable.test(in(there, key));

        Map<State, List<ConfigKey>> found = new EnumMap<>(State.class);
        query.filter().matches(all, inBoth).forEach(each -> {
            State state = state(each.getKey(), each.getValue(), all.get(in(there, each.getKey())));
            found.computeIfAbsent(state, any -> new ArrayList<>()).add(each.getKey());
        });
        ConfigKey.within(there, all).forEach((key, entry) -> {
            ConfigKey name = in(here, key);
            if (!all.containsKey(name)
                    && inBoth.test(key)
                    && query.filter().test().test(Map.entry(name, entry))) {
                found.computeIfAbsent(State.ONLY_THERE, any -> new ArrayList<>())
                        .add(name);
            }
        });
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
        return new Row(key.group(), key.dataId(), state(key, here, there).word, differences);
    }
}
