package io.registry.server.console;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.auth.Grant;
import io.registry.server.core.Core;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.SubscriptionState;
import io.registry.server.core.query.Page;
import io.registry.server.core.service.Drains;
import io.registry.server.core.service.PastView;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Viewer;
import io.registry.server.diagnostics.ApplicationNames;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.SearchTerms;
import io.registry.server.net.ip.IpAddresses;
import io.registry.server.net.ip.Spellings;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the subscriptions on all members, with the revision that each has acknowledged. Any thread; blocks. */
final class Consumers {
    /** Clients choose their names, so these are truncated. */
    static final int NAME_MAX = 128;

    private static final int APPLICATIONS_MAX = 8;

    /** An instance's address; port 0 means any. */
    record Address(String ip, int port) {
        Predicate<Instance> matcher() {
            Predicate<String> named = Spellings.of(ip);
            return instance -> (port == 0 || instance.port() == port)
                    && EurekaMark.hostsOf(instance).stream().anyMatch(named);
        }
    }

    /** A network or a zone; the other is empty. */
    record Area(String network, String zone) {}

    /**
     * Selects subscriptions; null selects all.
     *
     * @param consumer a client id, IP address or application
     * @param instance the address to look for in each acknowledged list
     * @param area instead of {@code instance}
     * @param holdersOnly whether to omit subscriptions whose list certainly lacks it
     * @param readable what the caller may read
     * @param name of the service, in any namespace and group
     * @param partly whether {@code consumer} may be a part of an application's name
     */
    record Query(
            @Nullable String namespace,
            @Nullable ServiceName service,
            @Nullable String consumer,
            @Nullable Address instance,
            @Nullable Area area,
            boolean holdersOnly,
            boolean behindOnly,
            ListQuery listing,
            List<Grant> readable,
            @Nullable String name,
            boolean partly) {

        /** Selects the subscriptions of one consumer. */
        static Query of(
                String consumer,
                @Nullable ServiceName service,
                @Nullable Address instance,
                ListQuery listing,
                List<Grant> readable) {
            return new Query(null, service, consumer, instance, null, false, false, listing, readable, null, false);
        }

        Query head() {
            return new Query(
                    namespace,
                    service,
                    consumer,
                    instance,
                    area,
                    holdersOnly,
                    behindOnly,
                    listing.head(),
                    readable,
                    name,
                    partly);
        }

        boolean names(@Nullable String application) {
            return application != null
                    && consumer != null
                    && (partly
                            ? application.toLowerCase(Locale.ROOT).contains(consumer.toLowerCase(Locale.ROOT))
                            : application.equals(consumer));
        }
    }

    /**
     * Revisions are those of {@code member}. {@code holds} is null if it was not asked for or is uncertain.
     *
     * @param ip the socket's address, or behind a trusted proxy the declared one
     * @param clientIp the address that the client declares, if any: untrusted text, for display and search only
     * @param inferredApplication the name of what it registers, if it declares none
     * @param zone the consumer's, if the service has a traffic rule; {@code *} if it asks for all, empty if it has none
     */
    record Row(
            ServiceName service,
            String clusters,
            String clientId,
            String ip,
            @Nullable String clientIp,
            String application,
            String agent,
            String protocol,
            String member,
            long revision,
            long sentRevision,
            long acknowledgedRevision,
            @Nullable Long behindSeconds,
            @Nullable Boolean holds,
            @Nullable String zone,
            @Nullable String inferredApplication) {

        String shownName() {
            return Applications.shown(application, inferredApplication);
        }

        Selection selection() {
            return Selection.of(clusters, protocol.equals("grpc") ? Viewer.overGrpc(zone, ip) : Viewer.of(zone, ip));
        }
    }

    /** {@code unconfirmed} is absent if there are none, or no address was asked for. */
    record Found(
            int behind,
            Page<Row> consumers,
            @Nullable List<Unconfirmed> unconfirmed,
            @Nullable DrainVerdict verdict) {}

    record Merged(Found found, List<String> unreachable, List<String> reconnecting) {

        /** Only for a query of holders. */
        Found withVerdict(Predicate<ServiceName> isEmpty) {
            int excused = Stream.ofNullable(found.unconfirmed())
                    .flatMap(List::stream)
                    .filter(each -> each.reason().equals(Unconfirmed.LAST_INSTANCE))
                    .mapToInt(Unconfirmed::count)
                    .sum();
            DrainVerdict verdict = DrainVerdict.of(found.consumers(), excused, isEmpty, unreachable, reconnecting);
            return new Found(found.behind(), found.consumers(), found.unconfirmed(), verdict);
        }
    }

    /** {@code anySpelling} is always true. Without it, a member of 2.0.0 leaves some drains unconfirmed. It goes in 2.2.0. */
    private record Part(
            int total,
            int behind,
            List<Row> first,
            List<Unconfirmed> unconfirmed,
            boolean reconnecting,
            boolean anySpelling) {}

    /** The instances at an address in one revision. */
    private record Listed(ServiceView view, List<Instance> instances) {

        boolean shownTo(SubscriptionState state) {
            Selection selection = Selection.of(state.clusters(), state.viewer());
            return instances.stream()
                    .anyMatch(each -> each.enabled()
                            && selection.admits(each.cluster())
                            && view.shows(each, view.zoneFilter(selection)));
        }
    }

    private record Names(List<String> names) {}

    record Identity(String ip, String clientIp, String application, String agent, String protocol) {}

    private static final Comparator<Row> BY_LAG =
            Comparator.comparingLong(row -> row.behindSeconds() == null ? -1 : row.behindSeconds());
    private static final Comparator<Row> BY_SERVICE = Comparator.comparing(Row::service, ServiceName.ORDER);
    private static final Comparator<Row> BEHIND_FIRST = BY_LAG.reversed()
            .thenComparing(BY_SERVICE)
            .thenComparing(Row::clientId)
            .thenComparing(Row::clusters)
            .thenComparing(Row::member);
    private static final Map<String, Comparator<Row>> COLUMNS = Map.of(
            "service",
            BY_SERVICE,
            "state",
            BY_LAG.reversed(),
            "application",
            Comparator.comparing(Row::shownName),
            "address",
            Comparator.comparing(Row::ip),
            "member",
            Comparator.comparing(Row::member));

    static final ParamGroup<ListQuery> LISTING = ListQuery.params(COLUMNS);

    private final Core core;
    private final HttpSubscriptions http;
    private final ClusterCalls cluster;
    private final Reconnects reconnects;
    private final LongSupplier nanos;
    private final Function<Query, ClusterCalls.Results<Part>> parts;
    private final Function<SearchTerms, ClusterCalls.Results<Names>> applications;

    Consumers(Core core, HttpSubscriptions http, ClusterCalls cluster, Reconnects reconnects, LongSupplier nanos) {
        this.core = core;
        this.http = http;
        this.cluster = cluster;
        this.reconnects = reconnects;
        this.nanos = nanos;
        parts = cluster.define(
                "consumers", Query.class, Part.class, query -> new Scan(query).run(), Query::holdersOnly);
        applications = cluster.define("applications", SearchTerms.class, Names.class, this::localApplications);
    }

    Merged find(Query query) {
        Comparator<Row> order = query.listing().order(COLUMNS, BEHIND_FIRST);
        ClusterCalls.Results<Part> results = parts.apply(query.head());
        Collection<Part> all = results.byMember().values();
        List<Row> rows = all.stream().flatMap(part -> part.first().stream()).toList();
        Page<Row> page = query.listing()
                .merged(rows, order, all.stream().mapToInt(Part::total).sum());
        Map<String, Unconfirmed> unconfirmed = new TreeMap<>();
        all.stream()
                .flatMap(part -> part.unconfirmed().stream())
                .forEach(each -> unconfirmed.merge(each.reason(), each, Unconfirmed::plus));
        int behind = all.stream().mapToInt(Part::behind).sum();
        return new Merged(
                new Found(behind, page, unconfirmed.isEmpty() ? null : List.copyOf(unconfirmed.values()), null),
                results.unreachable(),
                results.byMember().entrySet().stream()
                        .filter(each -> each.getValue().reconnecting())
                        .map(Map.Entry::getKey)
                        .toList());
    }

    /** Returns the first matching application names, and adds the members that did not answer to {@code unreachable}. */
    List<String> applications(SearchTerms search, List<String> unreachable) {
        ClusterCalls.Results<Names> results = applications.apply(search);
        unreachable.addAll(results.unreachable());
        return first(results.byMember().values().stream().flatMap(each -> each.names().stream()));
    }

    private Names localApplications(SearchTerms search) {
        Stream<String> names = Stream.concat(
                core.clients().connections().values().stream().map(ConnectionDetails::appName),
                http.all().stream().map(each -> each.endpoint().app()));
        return new Names(first(names.map(ApplicationNames::declared)
                .filter(Objects::nonNull)
                .map(Consumers::truncate)
                .filter(search::match)));
    }

    private static List<String> first(Stream<String> names) {
        return names.distinct().sorted().limit(APPLICATIONS_MAX).toList();
    }

    /** Returns null if the subscriber has just left. */
    @Nullable
    Identity identify(SubscriptionState state) {
        ConnectionDetails connection = core.clients().details(state.client());
        if (connection != null) {
            return identity(connection);
        }
        HttpSubscriptions.Endpoint endpoint = http.endpoint(state);
        return endpoint == null
                ? null
                : new Identity(endpoint.ip(), "", truncate(endpoint.app()), truncate(endpoint.agent()), "udp");
    }

    private static Identity identity(ConnectionDetails connection) {
        return new Identity(
                connection.address().apparent(),
                truncate(connection.address().declared()),
                truncate(connection.appName()),
                truncate(connection.version()),
                "grpc");
    }

    static String truncate(String name) {
        return name.length() <= NAME_MAX ? name : name.substring(0, NAME_MAX);
    }

    /** One pass over those of this member's subscriptions that may fit, keeping only the first rows. */
    private final class Scan {
        private final Query query;
        private final String member = cluster.self();
        private final Applications names;
        private final int depth;
        private final Comparator<Row> order;
        private final Queue<Row> first;
        private final @Nullable Predicate<Instance> sought;
        private final Predicate<String> isConsumer;
        private final @Nullable Drain place;
        private final AddressSearch search;
        private final Map<String, Unconfirmed> unconfirmed = new HashMap<>();

        /** By revision, which is unique across services. */
        private final Map<Long, Listed> listedIn = new HashMap<>();

        private int total;
        private int behind;

        Scan(Query query) {
            this.query = query;
            names = new Applications(core, query.readable());
            depth = query.listing().depth();
            order = query.listing().order(COLUMNS, BEHIND_FIRST);
            first = new PriorityQueue<>(order.reversed());
            isConsumer = query.consumer() == null ? any -> true : Spellings.of(query.consumer());
            search = new AddressSearch(query.listing().search());
            Area area = query.area();
            if (area == null) {
                Address address = query.instance();
                sought = address == null ? null : address.matcher();
                place = address == null
                        ? null
                        : new Drain(
                                "sought",
                                List.of(new Drain.Address(address.ip(), address.port())),
                                InstanceOverride.NEVER);
            } else {
                place = new Drain("sought", List.of(), InstanceOverride.NEVER, area.network(), area.zone());
                sought = new Drains(List.of(place), core.local().services().zones())::covers;
            }
        }

        Part run() {
            if (query.service() != null) {
                SubscriptionState.forEach(core.pushes(), query.service().key(), this::visit);
            } else if (query.holdersOnly() && place != null) {
                Set<ServiceKey> listing = core.local().services().hosts().mayBeCovered(List.of(place));
                SubscriptionState.forHolders(core.pushes(), listing, this::visit);
            } else if (query.name() != null) {
                SubscriptionState.forServices(
                        core.pushes(), service -> service.name().equals(query.name()), this::visit);
            } else {
                SubscriptionState.forClients(core.pushes(), mayBeConsumer(), this::visit);
            }
            return new Part(
                    total,
                    behind,
                    List.copyOf(first),
                    List.copyOf(unconfirmed.values()),
                    reconnects.areExpected(),
                    true);
        }

        /** Admits at least the clients that {@link #selects} does, except for one that is named like an address. */
        private Predicate<ClientId> mayBeConsumer() {
            String wanted = query.consumer();
            if (wanted == null) {
                return any -> true;
            }
            boolean mayBeName = IpAddresses.literal(ConnectionIds.address(new ClientId(wanted))) == null;
            return client -> {
                ConnectionDetails connection = core.clients().details(client);
                String ip = connection == null
                        ? HttpSubscriptions.ipOf(client)
                        : connection.address().apparent();
                return wanted.equals(client.value())
                        || (ip != null && isConsumer.test(ip))
                        || (mayBeName && (connection == null || isNamed(client, identity(connection))));
            };
        }

        /** All subscriptions of a connection have one name. */
        private boolean isNamed(ClientId client, Identity who) {
            ServiceKey service = SubscriptionState.anyServiceOf(core.pushes(), client);
            return service != null
                    && (query.names(who.application())
                            || query.names(names.inferred(
                                    Objects.requireNonNullElse(query.namespace(), service.namespace()), client, who)));
        }

        private void visit(SubscriptionState state) {
            Identity who = identify(state);
            // No call follows from holding the record of a Dubbo consumer, so it must not delay a drain.
            boolean harmless =
                    query.holdersOnly() && query.service() == null && Dubbo.isConsumerRecord(state.service());
            if (who == null || harmless || !selects(state, who)) {
                return;
            }
            long revision = core.local().services().revision(state.service());
            // A removed service has revision 0. It was empty before, so its removal is not pushed.
            boolean current = state.acknowledged().revision() >= (revision == 0 ? state.sentRevision() : revision);
            Boolean holds = sought == null ? null : holds(state, current && isMirror(who));
            String doubt = query.holdersOnly() && current ? doubt(state, who, holds) : null;
            if (doubt != null) {
                String name = ApplicationNames.withAddress(
                        Applications.shown(who.application(), inferred(state, who)), who.ip());
                unconfirmed.merge(doubt, new Unconfirmed(doubt, 1, List.of(name)), Unconfirmed::plus);
            }
            if ((query.behindOnly() && current) || (query.holdersOnly() && Boolean.FALSE.equals(holds))) {
                return;
            }
            total++;
            behind += current ? 0 : 1;
            long lag = state.behindSinceNanos() == 0 ? 0 : nanos.getAsLong() - state.behindSinceNanos();
            Row row = new Row(
                    ServiceName.of(state.service()),
                    truncate(state.clusters()),
                    state.client().value(),
                    who.ip(),
                    who.clientIp().isEmpty() ? null : who.clientIp(),
                    who.application(),
                    who.agent(),
                    who.protocol(),
                    member,
                    revision,
                    state.sentRevision(),
                    state.acknowledged().revision(),
                    current ? null : TimeUnit.NANOSECONDS.toSeconds(lag),
                    holds,
                    zone(state),
                    inferred(state, who));
            if (first.size() < depth) {
                first.add(row);
            } else if (order.compare(row, first.element()) < 0) {
                first.remove();
                first.add(row);
            }
        }

        private @Nullable String zone(SubscriptionState state) {
            ServiceManager services = core.local().services();
            if (!services.traffic().ruleInForce(state.service()).changesLists()) {
                return null;
            }
            return state.viewer().seesWhole()
                    ? Viewer.WHOLE_ZONE
                    : Objects.requireNonNullElse(state.viewer().zone(services.zones()), "");
        }

        private boolean selects(SubscriptionState state, Identity who) {
            String wanted = query.consumer();
            return (query.namespace() == null
                            || query.namespace().equals(state.service().namespace()))
                    && (query.name() == null
                            || query.name().equals(state.service().name()))
                    && (wanted == null
                            || isConsumer.test(who.ip())
                            || query.names(who.application())
                            || wanted.equals(state.client().value())
                            || query.names(inferred(state, who)))
                    && (search.isEmpty()
                            || search.match(
                                    who.ip(),
                                    0,
                                    state.service().name(),
                                    who.application(),
                                    Objects.requireNonNullElse(inferred(state, who), ""),
                                    who.ip(),
                                    who.clientIp(),
                                    who.agent()));
        }

        private @Nullable String inferred(SubscriptionState state, Identity who) {
            return names.inferred(state.service().namespace(), state.client(), who);
        }

        private static boolean isMirror(Identity who) {
            return who.application().equals(MirrorIds.APPLICATION);
        }

        /** Returns why a subscription that is up to date is {@link Unconfirmed}, or null. */
        private @Nullable String doubt(SubscriptionState state, Identity who, @Nullable Boolean holds) {
            Listed listed = listed(state.acknowledged(), state);
            if (listed == null || listed.instances().isEmpty()) {
                return holds == null ? Unconfirmed.LAST_INSTANCE : null;
            }
            return isMirror(who) ? "mirror" : who.protocol().equals("udp") ? "udp" : null;
        }

        /** {@code exact} is whether the subscriber is known to use the acknowledged list. */
        private @Nullable Boolean holds(SubscriptionState state, boolean exact) {
            Boolean acknowledged = lists(state.acknowledged(), state);
            // The subscriber may have applied an unacknowledged list, or ignored an empty one.
            boolean possible =
                    !exact && state.lastNonEmpty() != null && !Boolean.FALSE.equals(lists(state.lastNonEmpty(), state));
            return Boolean.FALSE.equals(acknowledged) && (possible || (!exact && mayHaveKept(state)))
                    ? null
                    : acknowledged;
        }

        /** Whether the service has the address, and the subscriber may know it from its previous connection. */
        private boolean mayHaveKept(SubscriptionState state) {
            ConnectionDetails connection = core.clients().details(state.client());
            if (!query.holdersOnly() || connection == null || !reconnects.mayKeepEarlierList(connection)) {
                return false;
            }
            Listed listed = listed(state.acknowledged(), state);
            return listed != null && !listed.instances().isEmpty();
        }

        private @Nullable Boolean lists(PastView past, SubscriptionState state) {
            Listed listed = listed(past, state);
            return listed == null ? null : listed.shownTo(state);
        }

        private @Nullable Listed listed(PastView past, SubscriptionState state) {
            return listedIn.computeIfAbsent(past.revision(), revision -> {
                ServiceView latest = core.local().services().viewOrAbsent(state.service());
                ServiceView view = latest.revision() == revision ? latest : past.view(state.service());
                return view == null
                        ? null
                        : new Listed(
                                view,
                                view.instances().stream()
                                        .filter(Objects.requireNonNull(sought))
                                        .toList());
            });
        }
    }
}
