package io.registry.server.console;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.LocalState;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.query.Page;
import io.registry.server.core.service.ServiceView;
import io.registry.server.diagnostics.RecentChanges;
import io.registry.server.diagnostics.SickInstance;
import io.registry.server.diagnostics.SickInstance.Diagnosis;
import io.registry.server.diagnostics.SickService;
import io.registry.server.diagnostics.SickWatch;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.ParamGroup;
import io.registry.server.net.ip.Spellings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes instances for operators: as registered, as consumers see them, and why the two differ. Any thread. */
final class InstanceRows {
    /** The first that applies, in this order. Sorting by state therefore puts trouble first. */
    enum State {
        GONE,
        /** Ephemeral in a persistent service. */
        HIDDEN,
        DRAINED,
        DISABLED,
        /** Lost, but retained by mass-loss protection. */
        HELD,
        UNHEALTHY,
        SERVING;

        /** The name in the API. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What has registered an instance, where its client id does not tell. */
    enum Source {
        MIRROR,
        EUREKA;

        static @Nullable Source of(Instance instance) {
            if (MirrorIds.isCopy(instance)) {
                return MIRROR;
            }
            return EurekaMark.isOn(instance) ? EUREKA : null;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    record Settings(double weight, boolean enabled, boolean healthy, Map<String, String> metadata) {
        static Settings of(Instance instance) {
            return new Settings(instance.weight(), instance.enabled(), instance.healthy(), instance.metadata());
        }
    }

    /**
     * {@code override} is the one of scope {@code incarnation}; {@code cause} and {@code atMillis} describe a loss.
     *
     * @param sick null unless it is alive and does not work. One that only consumers avoid stays {@code serving}
     * @param stillListed true if it is sick and consumers still get it, because no other one serves; otherwise null
     */
    record Row(
            ServiceName service,
            String ip,
            int port,
            String clusterName,
            State state,
            @Nullable String clientId,
            @Nullable Settings registered,
            @Nullable Settings shown,
            @Nullable Patch override,
            @Nullable String cause,
            @Nullable Long atMillis,
            @Nullable Source source,
            @Nullable Diagnosis sick,
            @Nullable Boolean stillListed) {
        boolean matches(AddressSearch search) {
            return search.isEmpty()
                    || search.match(
                            ip,
                            port,
                            ip + ":" + port,
                            service.serviceName(),
                            clusterName,
                            state.toString(),
                            Objects.toString(source, ""),
                            sick == null ? "" : "sick " + sick.cause(),
                            shown == null ? "" : shown.metadata().toString());
        }
    }

    record Patch(
            @Nullable Double weight,
            @Nullable Boolean enabled,
            Map<String, String> metadata,
            @Nullable Long expiresAtMillis,
            @Nullable Long enabledExpiresAtMillis) {}

    private static final Comparator<Row> BY_SERVICE = Comparator.comparing(Row::service, ServiceName.ORDER);

    /** Shorter first, so that .9 precedes .10. */
    private static final Comparator<Row> BY_ADDRESS = Comparator.<Row>comparingInt(
                    row -> row.ip().length())
            .thenComparing(Row::ip)
            .thenComparingInt(Row::port)
            .thenComparing(Row::clusterName);

    private static final Map<String, Comparator<Row>> COLUMNS = Map.of(
            "service",
            BY_SERVICE,
            "address",
            BY_ADDRESS,
            "cluster",
            Comparator.comparing(Row::clusterName),
            "state",
            Comparator.comparing(Row::state).thenComparing(row -> row.sick() == null),
            "weight",
            Comparator.comparingDouble(
                    row -> row.shown() == null ? -1 : row.shown().weight()));

    static final ParamGroup<ListQuery> LISTING = ListQuery.params(COLUMNS);

    private final LocalState local;
    private final ClientCatalog clients;
    private final RecentChanges recent;
    private final SickWatch sick;

    InstanceRows(LocalState local, ClientCatalog clients, RecentChanges recent, SickWatch sick) {
        this.local = local;
        this.clients = clients;
        this.recent = recent;
        this.sick = sick;
    }

    static Page<Row> page(List<Row> rows, ListQuery listing) {
        AddressSearch search = new AddressSearch(listing.search());
        List<Row> found = rows.stream().filter(row -> row.matches(search)).toList();
        return listing.page(found, listing.order(COLUMNS, BY_SERVICE.thenComparing(BY_ADDRESS)), found.size());
    }

    List<Row> of(ServiceKey service) {
        return of(
                service,
                any -> true,
                null,
                recent.departures(each -> each.service().equals(service)));
    }

    /** Port 0 means any. */
    List<Row> at(String ip, int port) {
        Predicate<String> named = Spellings.of(ip);
        Predicate<InstanceKey> wanted = key -> (port == 0 || key.port() == port) && named.test(key.ip());
        Map<ServiceKey, List<RecentChanges.Departure>> concerned = departures(each -> wanted.test(each.instance()));
        local.services().hosts().mayList(List.of(ip)).forEach(service -> concerned.putIfAbsent(service, List.of()));
        return rows(concerned, wanted, null).toList();
    }

    List<Row> publishedBy(String client) {
        Map<ServiceKey, List<RecentChanges.Departure>> concerned =
                departures(each -> ClientCatalog.publicId(each.client()).equals(client));
        clients.publishedBy(client).forEach(each -> concerned.putIfAbsent(each.service(), List.of()));
        return rows(concerned, any -> true, client)
                .filter(row -> client.equals(row.clientId()))
                .toList();
    }

    private Map<ServiceKey, List<RecentChanges.Departure>> departures(Predicate<RecentChanges.Departure> wanted) {
        return recent.departures(wanted).stream()
                .collect(Collectors.groupingBy(RecentChanges.Departure::service, HashMap::new, Collectors.toList()));
    }

    private Stream<Row> rows(
            Map<ServiceKey, List<RecentChanges.Departure>> concerned,
            Predicate<InstanceKey> wanted,
            @Nullable String client) {
        return concerned.entrySet().stream()
                .flatMap(each -> of(each.getKey(), wanted, client, each.getValue()).stream());
    }

    /** Of several clients at one address, a row names the one asked for, or else one whose registration consumers get. */
    private static BinaryOperator<ClientCatalog.Published> named(
            @Nullable String client, Map<InstanceKey, Instance> listed) {
        Comparator<ClientCatalog.Published> order = Comparator.comparing(
                        (ClientCatalog.Published each) -> each.client().equals(client))
                .thenComparing(each -> each.instance()
                        .id()
                        .equals(listed.getOrDefault(each.instance().key(), each.instance())
                                .id()))
                .thenComparing(each -> each.instance().healthy());
        return (first, second) -> order.compare(first, second) > 0 ? first : second;
    }

    private List<Row> of(
            ServiceKey service,
            Predicate<InstanceKey> wanted,
            @Nullable String client,
            List<RecentChanges.Departure> departures) {
        ServiceName name = ServiceName.of(service);
        ServiceView view = local.services().viewOrAbsent(service);
        Map<InstanceKey, RecentChanges.Departure> left = new HashMap<>();
        departures.forEach(each -> left.putIfAbsent(each.instance(), each));
        Map<InstanceKey, ClientCatalog.Published> published = new HashMap<>();
        // While an application moves, its address has both an original and a copy.
        Map<InstanceKey, ClientCatalog.Published> copies = new HashMap<>();
        Map<InstanceKey, Instance> listed = new LinkedHashMap<>();
        view.instancesAsRegistered().forEach(each -> listed.put(each.key(), each));
        BinaryOperator<ClientCatalog.Published> named = named(client, listed);
        Map<InstanceKey, Row> rows = new LinkedHashMap<>();
        for (ClientCatalog.Published each : clients.publishedIn(service)) {
            Instance instance = each.instance();
            if (wanted.test(instance.key())) {
                (MirrorIds.isCopy(instance) ? copies : published).merge(instance.key(), each, named);
                if (instance.ephemeral() && !view.ephemeral()) {
                    rows.put(instance.key(), row(name, instance.key(), State.HIDDEN, each, instance, null, null));
                }
            }
        }
        Set<InstanceKey> retained = view.retained();
        for (Instance registered : listed.values()) {
            InstanceKey key = registered.key();
            if (wanted.test(key)) {
                Instance shown = view.withOverrides(registered);
                ClientCatalog.Published source = (MirrorIds.isCopy(shown) ? copies : published).get(key);
                rows.put(
                        key,
                        row(
                                name,
                                key,
                                state(shown, source == null || retained.contains(key)),
                                source,
                                registered,
                                shown,
                                source == null ? left.get(key) : null));
            }
        }
        left.forEach((key, departure) ->
                rows.computeIfAbsent(key, any -> row(name, key, State.GONE, null, null, null, departure)));
        return List.copyOf(rows.values());
    }

    private State state(Instance shown, boolean lost) {
        if (!shown.enabled()) {
            return local.services().drains().covers(shown) ? State.DRAINED : State.DISABLED;
        }
        if (lost) {
            return State.HELD;
        }
        return shown.healthy() ? State.SERVING : State.UNHEALTHY;
    }

    private Row row(
            ServiceName service,
            InstanceKey key,
            State state,
            ClientCatalog.@Nullable Published source,
            @Nullable Instance registered,
            @Nullable Instance shown,
            RecentChanges.@Nullable Departure departure) {
        String client = departure == null ? null : ClientCatalog.publicId(departure.client());
        Diagnosis diagnosis = shown == null ? null : diagnosis(service.key(), shown);
        boolean stillListed = diagnosis != null
                && state == State.UNHEALTHY
                && local.services().viewOrAbsent(service.key()).keepsSick();
        return new Row(
                service,
                key.ip(),
                key.port(),
                key.cluster(),
                state,
                source == null ? client : source.client(),
                source == null || registered == null
                        ? null
                        : Settings.of(registered.withHealthy(source.instance().healthy())),
                shown == null ? null : Settings.of(shown),
                override(service.key(), key),
                departure == null ? null : departure.cause(),
                departure == null ? null : departure.atMillis(),
                source(source == null ? shown : source.instance(), departure),
                diagnosis,
                stillListed ? true : null);
    }

    /** A mark is as new as the view. What consumers avoid is up to a round older. */
    private @Nullable Diagnosis diagnosis(ServiceKey service, Instance shown) {
        SickService ofService = sick.current().get(service);
        SickInstance known = ofService == null ? null : ofService.instances().get(shown.address());
        if (known == null) {
            return Diagnosis.of(shown, 0);
        }
        Diagnosis marked = Diagnosis.of(shown, known.diagnosis().consumers());
        boolean avoided =
                known.diagnosis().source() == SickInstance.Source.CONSUMERS && ServiceView.takesTraffic(shown);
        return marked == null && avoided ? known.diagnosis() : marked;
    }

    /** Returns how many serving instances of a service are avoided by consumers. */
    int avoided(ServiceKey service) {
        SickService ofService = sick.current().get(service);
        return ofService == null
                ? 0
                : (int) ofService.instances().values().stream()
                        .filter(each -> each.diagnosis().source() == SickInstance.Source.CONSUMERS)
                        .count();
    }

    private static @Nullable Source source(@Nullable Instance instance, RecentChanges.@Nullable Departure departure) {
        if (instance != null) {
            return Source.of(instance);
        }
        return departure != null && MirrorIds.isImports(departure.client()) ? Source.MIRROR : null;
    }

    /** Returns the overrides of all scopes that apply to an instance. */
    List<Map.Entry<OverrideTarget, InstanceOverride>> overrides(ServiceKey service, Row row) {
        long wallMillis = local.clock().wallMillis();
        return local.store().state().service(service).overrides().entrySet().stream()
                .filter(each -> !each.getValue().isExpired(wallMillis) && covers(each.getKey(), row))
                .map(each -> Map.entry(each.getKey(), each.getValue().at(wallMillis)))
                .toList();
    }

    private static boolean covers(OverrideTarget target, Row row) {
        return switch (target.scope()) {
            case INCARNATION ->
                target.equals(new OverrideTarget(target.scope(), row.ip(), row.port(), row.clusterName()));
            case ADDRESS -> target.port() == row.port() && Spellings.same(target.ip(), row.ip());
            case SERVICE -> true;
        };
    }

    private @Nullable Patch override(ServiceKey service, InstanceKey instance) {
        InstanceOverride set = local.store()
                .state()
                .service(service)
                .override(OverrideTarget.incarnation(instance), local.clock().wallMillis());
        Long expiry = set.expiresAtMillis() == InstanceOverride.NEVER ? null : set.expiresAtMillis();
        return set.isEmpty()
                ? null
                : new Patch(
                        set.weight(),
                        set.enabled(),
                        set.metadata(),
                        expiry,
                        set.hasTwoExpiries() ? set.enabledExpiresAtMillis() : null);
    }
}
