package io.registry.server.api.config.search;

import com.google.common.collect.Iterators;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryAccess;
import io.registry.server.api.config.entries.EntryFilter;
import io.registry.server.api.config.entries.EntryScan;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Encryption;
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
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.atomic.LongAdder;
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
public final class NamespaceComparison {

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

    public static final ParamGroup<Query> QUERY = ParamGroup.of(
            params ->
                    new Query(params.get(EntryFilter.PARAMS), params.get(OTHER), params.get(STATE), params.get(PAGING)),
            EntryFilter.PARAMS,
            OTHER,
            STATE,
            PAGING);

    record Query(EntryFilter filter, String other, @Nullable State state, Paging paging) {}

    /** {@code notCompared} counts the entries whose name the caller may read in only one namespace; absent if none. */
    public record Report(
            int different,
            int onlyHere,
            int onlyThere,
            int equal,
            Page<Row> entries,
            @Nullable Long notCompared) {}

    /** {@code id} is that of the entry in the first namespace. */
    record Row(@Nullable String id, String groupName, String dataId, String state, List<String> differences) {}

    /** {@code keys} is left out unless both texts can be read by key; {@code omitted} counts further ones. The other names are left out if they are the same. */
    record KeyRow(
            String groupName,
            String dataId,
            @Nullable String otherGroupName,
            @Nullable String otherDataId,
            String state,
            @Nullable List<KeyComparison.Difference> keys,
            int omitted) {}

    /** An {@link EntryScan} that also counts what a {@link Report} calls {@code notCompared}, within this part. */
    record KeyScan(
            List<KeyRow> rows,
            int entries,
            @Nullable String cursor,
            @Nullable Long notCompared) {}

    /** What one call parses, and how many entries and keys it returns. */
    private static final double PARSED_CHARS_MAX = 2 << 20;

    private static final double ROWS_MAX = 2_500;

    private final ConfigOperator configuration;
    private final AccessPolicy policy;
    private final KeyComparison byKey;

    public NamespaceComparison(ConfigOperator configuration, AccessPolicy policy, LongSupplier nanos) {
        this.configuration = configuration;
        this.policy = policy;
        this.byKey = new KeyComparison(configuration.encryption(), nanos);
    }

    public Operation byKeyOperation(UnaryOperator<Handler> consistentIfAsked) {
        return Operation.of(
                        "Compares the texts of two namespaces by key: properties, YAML and JSON. Returns the entries that"
                                + " differ, in parts.",
                        consistentIfAsked.apply(call -> compareByKey(call, sameNames(call))))
                .costing(ConfigParams::costOfScan)
                .params(EntryFilter.PARAMS, OTHER, EntryScan.SHOW_SECRETS, EntryScan.CURSOR, ConfigParams.CONSISTENT)
                .returns(KeyScan.class);
    }

    /** A route of its own, since an older member would ignore further parameters, and pair equal names. */
    public Operation pairsOperation(UnaryOperator<Handler> consistentIfAsked) {
        return Operation.of(
                        "Like compare/keys, but pairs two groups, or names such as *-dev.yaml and *-prod.yaml.",
                        consistentIfAsked.apply(
                                call -> compareByKey(call, sameNames(call).renamed(call.params()))))
                .costing(ConfigParams::costOfScan)
                .params(
                        EntryFilter.PARAMS,
                        OTHER,
                        Pairing.GROUP,
                        Pairing.DATA_ID,
                        EntryScan.SHOW_SECRETS,
                        EntryScan.CURSOR,
                        ConfigParams.CONSISTENT)
                .returns(KeyScan.class);
    }

    private static Pairing sameNames(HttpCall call) {
        return Pairing.of(
                call.params().get(EntryFilter.PARAMS).scope(), call.params().get(OTHER));
    }

    /**
     * Returns the names of the entries that the caller may read on either side, in order, and as keys of the first side. The
     * route has authorized that one.
     */
    private Iterator<ConfigKey> names(
            HttpCall call, Pairing pairing, SortedMap<ConfigKey, ConfigEntry> all, ConfigKey first) {
        EntryFilter filter = call.params().get(EntryFilter.PARAMS);
        ConfigKey start = in(pairing.here().namespace(), first);
        String there = pairing.there().namespace();
        EntryAccess.authorize(policy, call, Rule.BROWSE, List.of(pairing.there()));
        configuration.checkComplete("more to compare");
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        Stream<ConfigKey> ofHere = filter.matches(
                        all.tailMap(start), key -> readable.test(key) && pairing.counterpart(key) != null)
                .map(Map.Entry::getKey);
        SortedMap<ConfigKey, ConfigEntry> others = ConfigKey.within(there, all);
        Stream<ConfigKey> onlyThere = (pairing.keepsNames() ? others.tailMap(in(there, first)) : others)
                .entrySet().stream()
                        .filter(each -> readable.test(each.getKey()))
                        .flatMap(each -> Stream.ofNullable(pairing.reversed().counterpart(each.getKey()))
                                .map(key -> Map.entry(key, each.getValue())))
                        .filter(each -> !all.containsKey(each.getKey()) || !readable.test(each.getKey()))
                        .filter(filter.test())
                        .map(Map.Entry::getKey)
                        .filter(key -> key.compareTo(start) >= 0);
        return Iterators.mergeSorted(
                List.of(ofHere.iterator(), (pairing.keepsNames() ? onlyThere : onlyThere.sorted()).iterator()),
                Comparator.naturalOrder());
    }

    private Response compareByKey(HttpCall call, Pairing pairing) {
        boolean showSecrets = call.params().get(EntryScan.SHOW_SECRETS);
        SortedMap<ConfigKey, ConfigEntry> all = configuration.all();
        Predicate<ConfigKey> inBoth = readableInBoth(call, pairing);
        LongAdder notCompared = new LongAdder();
        EntryScan<KeyRow> part = EntryScan.of(names(call, pairing, all, EntryScan.first(call)), (key, rows) -> {
            if (!inBoth.test(key)) {
                notCompared.increment();
                return 0;
            }
            ConfigKey otherKey = Objects.requireNonNull(pairing.counterpart(key));
            ConfigEntry one = all.get(key);
            ConfigEntry other = all.get(otherKey);
            if (one == null || other == null) {
                rows.add(keyRow(key, otherKey, state(key, one, other), null));
                return 1 / ROWS_MAX;
            }
            Encryption encryption = configuration.encryption();
            if (encryption.text(key, one).equals(encryption.text(otherKey, other))) {
                return 0;
            }
            KeyComparison.Result result = byKey.between(key, one, otherKey, other, showSecrets);
            if (result == null || !result.keys().isEmpty()) {
                rows.add(keyRow(key, otherKey, State.DIFFERENT, result));
            }
            return (one.content().length() + other.content().length()) / PARSED_CHARS_MAX
                    + (1 + (result == null ? 0 : result.keys().size())) / ROWS_MAX;
        });
        return RecordJson.success(new KeyScan(
                part.rows(), part.entries() - notCompared.intValue(), part.cursor(), unlessZero(notCompared.sum())));
    }

    private static KeyRow keyRow(ConfigKey key, ConfigKey other, State state, KeyComparison.@Nullable Result result) {
        return new KeyRow(
                key.group(),
                key.dataId(),
                other.group().equals(key.group()) ? null : other.group(),
                other.dataId().equals(key.dataId()) ? null : other.dataId(),
                state.word,
                result == null ? null : result.keys(),
                result == null ? 0 : result.omitted());
    }

    public Response compare(HttpCall call) {
        Query query = call.params().get(QUERY);
        String there = query.other();
        SortedMap<ConfigKey, ConfigEntry> all = configuration.all();
        Map<State, List<ConfigKey>> found = new EnumMap<>(State.class);
        Pairing pairing = sameNames(call);
        Predicate<ConfigKey> inBoth = readableInBoth(call, pairing);
        LongAdder notCompared = new LongAdder();
        names(call, pairing, all, EntryScan.START).forEachRemaining(key -> {
            if (inBoth.test(key)) {
                found.computeIfAbsent(state(key, all.get(key), all.get(in(there, key))), any -> new ArrayList<>())
                        .add(key);
            } else {
                notCompared.increment();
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
                PageBody.rows(page, key -> row(key, all.get(key), all.get(in(there, key)))),
                unlessZero(notCompared.sum())));
    }

    private Predicate<ConfigKey> readableInBoth(HttpCall call, Pairing pairing) {
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        return key -> readable.test(key) && readable.test(Objects.requireNonNull(pairing.counterpart(key)));
    }

    private static @Nullable Long unlessZero(long count) {
        return count == 0 ? null : count;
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
