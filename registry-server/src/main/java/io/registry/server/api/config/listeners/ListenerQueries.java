package io.registry.server.api.config.listeners;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.api.model.ServiceKey;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryAccess;
import io.registry.server.api.config.entries.EntryFilter;
import io.registry.server.api.config.entries.EntryRow;
import io.registry.server.api.config.entries.EntryScan;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.PeerCallException;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.push.ConfigListenerView;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.ListenerOutcome.Refresh;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Nacos's listener queries: who listens to an entry, and what an address listens to, on all members. */
public final class ListenerQueries {
    /** For each member. */
    private static final int LISTENERS_MAX = 100_000;

    /** The entries of one question to the members. */
    private static final double ASKED_MAX = 5_000;

    private static final Param.Given<String> IP = Param.text(
                    "ip", "The address that the listeners connect from, or declare.")
            .argument();
    private static final Param.Given<Boolean> ALL =
            Param.bool("all", "If true, entries of all namespaces are shown.").orElse(false);
    private static final Param.Given<Boolean> AGGREGATION = Param.bool(
                    "aggregation", "If false, only this member's listeners are shown.")
            .orElse(true);

    /** A listener, with the MD5 of the text that it last reported. */
    record Listener(
            ConfigKey key,
            String address,
            String md5,
            boolean current,
            @Nullable Refresh refresh,
            boolean confirmsEarly) {}

    record Found(List<Listener> listeners) {}

    record Address(String ip) {}

    record Entries(List<ConfigKey> keys) {}

    /**
     * Asks for the listeners of entries.
     *
     * @param retrying if present, one listener of each entry is enough: one that retries, or else any of Nacos's clients
     */
    record Sought(
            List<ConfigKey> keys,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Boolean retrying) {}

    /** The misspelled name is that of Nacos. */
    record V1Status(
            int collectStatus,
            Map<String, String> lisentersGroupkeyStatus,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
            List<String> unreachable) {}

    record Status(String queryType, Map<String, String> listenersStatus) {}

    /** The MD5s by address or by entry, and the members that did not answer. */
    private record Answer(String type, Map<String, String> md5s, List<String> unreachable) {
        Response v1() {
            return RecordJson.bare(new V1Status(200, md5s, unreachable));
        }

        Response v3() {
            return RecordJson.success(new Status(type, md5s), unreachable);
        }
    }

    private static final PeerCall<ConfigKey, Found> OF_ENTRY =
            PeerCall.json("config.listeners", ConfigKey.class, Found.class);
    private static final PeerCall<Sought, Found> OF_ENTRIES =
            PeerCall.json("config.listeners.many", Sought.class, Found.class);
    private static final PeerCall<Address, Found> OF_ADDRESS =
            PeerCall.json("config.listened", Address.class, Found.class);
    private static final PeerCall<Entries, Entries> LISTENED =
            PeerCall.json("config.used", Entries.class, Entries.class);
    private static final String ENTRY_SUMMARY =
            "Returns the addresses that listen to an entry, each with the MD5 of its copy.";
    private static final String ADDRESS_SUMMARY =
            "Returns the entries that an address listens to and that you may read, each with the MD5 of its copy.";

    private final ConfigOperator configuration;
    private final ConfigListeners connected;
    private final ConfigPolls polls;
    private final Members members;
    private final AccessPolicy policy;
    private final IntSupplier level;

    public ListenerQueries(
            ConfigOperator configuration,
            ConfigListeners connected,
            ConfigPolls polls,
            Members members,
            AccessPolicy policy,
            IntSupplier level) {
        this.level = level;
        this.configuration = configuration;
        this.connected = connected;
        this.polls = polls;
        this.members = members;
        this.policy = policy;
        members.handle(OF_ENTRY, this::local);
        members.handle(OF_ENTRIES, this::local);
        members.handle(OF_ADDRESS, this::local);
        members.handleAsync(
                LISTENED, asked -> connected.listened(asked.keys(), polls).thenApply(Entries::new));
    }

    public void addTo(Routes routes) {
        Access ofEntry = Access.inspect(ConfigParams.ENTRY);
        routes.under("/v1/cs/configs", ofEntry).get("/listener", ofEntryV1Operation());
        routes.under(ConfigParams.V3, ofEntry).get("/listener", ofEntryV3Operation());

        routes.under(ConfigParams.ADMIN, EntryAccess.LIST).get("/unlistened", unlistenedOperation());

        routes.under("/v1/cs/listener", Access.ANY_USER).get("", ofAddressV1Operation());
        routes.under(List.of("/v3/admin/cs/listener", "/v3/console/cs/config/listener/ip"), Access.ANY_USER)
                .get("", ofAddressV3Operation());
    }

    /** Asks all members which entries a Nacos client listens to, or one that is retrying. A silent member may have any. */
    public CompletableFuture<Predicate<ConfigKey>> ofNacosClients(List<ConfigKey> keys, boolean retrying) {
        Sought sought = new Sought(keys, level.getAsInt() >= FeatureLevel.VERSION_2_1 ? retrying : null);
        return members.askAll(OF_ENTRIES, sought).thenApply(results -> {
            if (results.stream().anyMatch(each -> each.value() == null && !PeerCallException.isDown(each.failure()))) {
                return key -> true;
            }
            Set<ConfigKey> listened = results.stream()
                    .flatMap(each -> Stream.ofNullable(each.value()))
                    .flatMap(found -> found.listeners().stream())
                    .filter(each -> counts(each.refresh(), retrying))
                    .map(Listener::key)
                    .collect(Collectors.toSet());
            return listened::contains;
        });
    }

    private static boolean counts(@Nullable Refresh refresh, boolean retrying) {
        return retrying ? refresh == Refresh.RETRYING : refresh != Refresh.QUIET;
    }

    private Operation unlistenedOperation() {
        return Operation.of(
                        "Lists the entries without a listener on any member that answers, in parts. They may still be read.",
                        this::unlistened)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(EntryFilter.PARAMS, EntryScan.CURSOR)
                .returns(EntryScan.class, EntryRow.class);
    }

    private Response unlistened(HttpCall call) {
        configuration.checkComplete("more to list");
        SortedMap<ConfigKey, ConfigEntry> all = configuration.all();
        Stream<ConfigKey> keys = call.params()
                .get(EntryFilter.PARAMS)
                .matches(EntryScan.rest(call, all), policy.readableEntries(call.caller()))
                .map(Map.Entry::getKey);
        EntryScan<ConfigKey> part = EntryScan.of(keys.iterator(), (key, rows) -> {
            rows.add(key);
            return 1 / ASKED_MAX;
        });
        Set<ConfigKey> left = new LinkedHashSet<>(part.rows());
        List<String> unreachable = new ArrayList<>();
        for (MemberResult<Entries> result : call.await(members.askAll(LISTENED, new Entries(part.rows())))) {
            Entries listened = result.value();
            if (listened == null) {
                unreachable.add(result.member().http());
            } else {
                listened.keys().forEach(left::remove);
            }
        }
        List<EntryRow> rows = left.stream()
                .map(key -> EntryRow.of(key, Objects.requireNonNull(all.get(key)), false))
                .toList();
        return RecordJson.success(new EntryScan<>(rows, part.entries(), part.cursor()), unreachable);
    }

    private Operation ofEntryV1Operation() {
        return Operation.of(ENTRY_SUMMARY, call -> ofEntry(call).v1())
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(ConfigParams.KEY, AGGREGATION)
                .returnsBare(V1Status.class);
    }

    private Operation ofEntryV3Operation() {
        return Operation.of(ENTRY_SUMMARY, call -> ofEntry(call).v3())
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(ConfigParams.KEY, AGGREGATION)
                .returns(Status.class);
    }

    private Answer ofEntry(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        List<Listener> listeners = new ArrayList<>(local(key).listeners());
        List<String> unreachable = addOthers(call, OF_ENTRY, key, listeners);
        return new Answer("config", md5s(listeners.stream(), Listener::address), unreachable);
    }

    private Operation ofAddressV1Operation() {
        return Operation.of(
                        ADDRESS_SUMMARY,
                        call -> ofAddress(call, ServiceKey.DEFAULT_NAMESPACE).v1())
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(IP, ConfigParams.NAMESPACE, ALL, AGGREGATION)
                .returnsBare(V1Status.class);
    }

    private Operation ofAddressV3Operation() {
        return Operation.of(ADDRESS_SUMMARY, call -> ofAddress(call, "").v3())
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(IP, ConfigParams.NAMESPACE, ALL, AGGREGATION)
                .returns(Status.class);
    }

    /** {@code unspoken} is the namespace that the names of entries leave out. */
    private Answer ofAddress(HttpCall call, String unspoken) {
        Address address = new Address(call.params().get(IP));
        String namespace = ConfigNames.namespace(call.params().get(ConfigParams.NAMESPACE));
        boolean all = call.params().get(ALL);
        List<Listener> listeners = new ArrayList<>(local(address).listeners());
        List<String> unreachable = addOthers(call, OF_ADDRESS, address, listeners);
        Stream<Listener> shown = listeners.stream()
                .filter(each -> all || each.key().namespace().equals(namespace))
                .filter(each -> policy.mayInspect(call.caller(), Resource.of(each.key())));
        return new Answer("ip", md5s(shown, each -> name(each.key(), unspoken)), unreachable);
    }

    private static String name(ConfigKey key, String unspoken) {
        return key.dataId() + "+" + key.group() + (key.namespace().equals(unspoken) ? "" : "+" + key.namespace());
    }

    /** Of several listeners under one name, one that is behind counts. */
    private Map<String, String> md5s(Stream<Listener> listeners, Function<Listener, String> name) {
        Map<String, String> md5s = new TreeMap<>();
        listeners.forEach(
                each -> md5s.merge(name.apply(each), each.md5(), (first, next) -> each.current() ? first : next));
        return md5s;
    }

    private boolean isCurrent(ConfigKey key, GrayClient claims, String md5) {
        return configuration.compare(key, claims, md5) == ConfigOperator.Copy.CURRENT;
    }

    /** Adds the listeners of the other members, and returns the members that did not answer. */
    private <Q> List<String> addOthers(HttpCall call, PeerCall<Q, Found> question, Q query, List<Listener> listeners) {
        List<String> unreachable = new ArrayList<>();
        if (call.params().get(AGGREGATION)) {
            for (MemberResult<Found> result : call.await(members.askOthers(question, query))) {
                Found found = result.value();
                if (found == null) {
                    unreachable.add(result.member().http());
                } else {
                    listeners.addAll(found.listeners());
                }
            }
        }
        return unreachable;
    }

    private Found local(ConfigKey key) {
        return local(new Sought(List.of(key), null));
    }

    private Found local(Sought entries) {
        Boolean retrying = entries.retrying();
        if (retrying != null) {
            var first = connected.firstOfEach(entries.keys(), view -> counts(view.refresh(), retrying), polls);
            return found(HttpCall.await(first, "listeners").stream());
        }
        return found(entries.keys().stream()
                .flatMap(key ->
                        HttpCall.await(connected.list(key, LISTENERS_MAX + 1, polls), "listeners").listeners().stream()
                                .map(view -> Map.entry(key, view))));
    }

    private Found local(Address address) {
        return found(Stream.concat(
                HttpCall.await(connected.at(address.ip(), LISTENERS_MAX + 1), "listeners").stream(),
                polls.at(address.ip())));
    }

    private Found found(Stream<Map.Entry<ConfigKey, ConfigListenerView>> views) {
        List<Listener> listeners = views.limit(LISTENERS_MAX + 1)
                .map(each -> new Listener(
                        each.getKey(),
                        each.getValue().address(),
                        each.getValue().md5(),
                        isCurrent(
                                each.getKey(),
                                each.getValue().claims(),
                                each.getValue().md5()),
                        each.getValue().refresh(),
                        each.getValue().confirmsEarly()))
                .toList();
        if (listeners.size() > LISTENERS_MAX) {
            throw Fault.LIST_TOO_LONG.error(
                    "listeners on one member: too many to list (expected: at most " + LISTENERS_MAX + ")");
        }
        return new Found(listeners.stream().distinct().toList());
    }
}
