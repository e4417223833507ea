package io.registry.server.console;

import io.registry.api.check.Names;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Resource;
import io.registry.server.core.Core;
import io.registry.server.core.command.TrafficOperator;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.outage.Outages;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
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
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import io.registry.server.net.ip.IpAddresses;
import io.registry.server.net.ip.Spellings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Searches and lists services, instances and consumers. */
final class BrowseRoutes {
    private static final int HITS_MAX = 8;

    /**
     * One service with a page of its instances.
     *
     * @param protectThreshold null while nothing is set for the service, which is like a negative one
     * @param dnsName null unless DNS answers for the service
     */
    private record ServiceDetail(
            ServiceRow summary,
            long revision,
            @Nullable Float protectThreshold,
            boolean reachProtectionThreshold,
            @Nullable String dnsName,
            Page<InstanceRows.Row> instances) {}

    private record AtAddress(Page<InstanceRows.Row> instances, Page<Consumers.Row> subscriptions) {}

    /**
     * {@code applications} are those of subscribers, and {@code dubboApplications} those that register interfaces. The
     * counts are of all matches; those of entries are by namespace.
     */
    private record Hits(
            List<ServiceName> services,
            Collection<String> addresses,
            List<String> applications,
            List<String> users,
            List<EntryName> entries,
            @Nullable List<ApplicationCatalog.Name> dubboApplications,
            int serviceCount,
            int userCount,
            Map<String, Long> entryCounts) {}

    /** {@code applications} is null if the user sees no Dubbo interface, so that there is nothing to group. */
    private record Grouped(@Nullable Page<ApplicationCatalog.Row> applications) {}

    private record EntryName(String namespaceId, String groupName, String dataId) {}

    private static final Comparator<ServiceRow> BY_NAME = Comparator.comparing(ServiceRow::service, ServiceName.ORDER);
    private static final Map<String, Comparator<ServiceRow>> COLUMNS = Map.of(
            "service",
            Comparator.comparing(row -> row.service().serviceName()),
            "instances",
            Comparator.comparingInt(ServiceRow::instances),
            "serving",
            Comparator.comparingInt(ServiceRow::serving),
            "unhealthy",
            Comparator.comparingInt(ServiceRow::unhealthy),
            "disabled",
            Comparator.comparingInt(ServiceRow::disabled));

    private static final ParamGroup<ListQuery> LISTING = ListQuery.params(COLUMNS);
    private static final Param<String> NAMESPACE = Param.text("namespaceId", "Only this namespace; by default all.");
    private static final Param<String> APPLICATION = Param.text(
            "application", "Only the services of this name, and the Dubbo interfaces whose instances name it.");
    private static final ParamGroup<Paging> PAGING = PageParams.positive(ListQuery.FIRST.pageSize());
    private static final Param<ServiceRow.State> STATE = Param.choice(
            "state",
            "Only services in this state; down means subscribers and no serving instance.",
            List.of(ServiceRow.State.values()),
            ServiceRow.State::externalName);
    private static final Param.Given<String> AFTER =
            Param.text("after", "The next of the previous page.").orElse("");
    private static final Param<String> IP =
            Param.text("ip", "The address. This or clientId is required, but not both.");
    private static final Param<String> CLIENT = Param.text("clientId", "The client that has registered the instances.");
    private static final Param.Given<Integer> PORT =
            Param.integer("port", "With ip, only this port; 0 means any.").orElse(0);
    private static final Param<String> CONSUMER =
            Param.text("consumer", "Only this application, IP address or client id.");
    private static final Param.Given<Boolean> PARTLY = Param.bool(
                    "partly", "The consumer may be a part of an application's name.")
            .orElse(false);
    private static final Param<String> HELD_IP =
            Param.text("ip", "Only consumers whose acknowledged list has this address, or may still have it.");
    private static final Param<String> HELD_NETWORK =
            Param.text("network", "Instead of ip: any instance of a network, such as 10.1.0.0/16.");
    private static final Param<String> HELD_ZONE = Param.text("zone", "Instead of ip: any instance of a zone.");
    private static final Param.Given<Boolean> BEHIND = Param.bool(
                    "behind", "Only consumers that have not acknowledged the latest list.")
            .orElse(false);
    private static final Param.Given<Boolean> VERDICT = Param.bool(
                    "verdict", "With ip, network or zone: also decides whether the wait for its drain is over.")
            .orElse(false);
    private static final Param.Given<SearchTerms> SEARCH = SearchTerms.PARAM.required();

    private final ServiceManager services;
    private final Outages outages;
    private final ApplicationCatalog applications;
    private final PersistentStore store;
    private final InstanceRows instances;
    private final Consumers consumers;
    private final AccessPolicy policy;
    private final ConsoleFeature.DnsNames dns;

    BrowseRoutes(
            Core core, InstanceRows instances, Consumers consumers, AccessPolicy policy, ConsoleFeature.DnsNames dns) {
        this.services = core.local().services();
        this.outages = core.outages();
        this.applications =
                new ApplicationCatalog(services, outages, core.local().store());
        this.store = core.local().store();
        this.instances = instances;
        this.consumers = consumers;
        this.policy = policy;
        this.dns = dns;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns", Access.ANY_USER)
                .get("/catalog", catalogOperation(), Watch.LOCAL)
                .get("/catalog/applications", applicationsOperation(), Watch.LOCAL)
                .get("/search", searchOperation())
                .with(Access.inspect(Subject.SERVICE))
                .get("/catalog/service", serviceOperation(), Watch.LOCAL)
                .with(Access.inspect(Subject.ALL).orVisible())
                .get("/hosts", hostsOperation(), Watch.LOCAL)
                .get("/address", addressOperation(), Watch.ACROSS_MEMBERS)
                .with(Access.inspect(Subject.SERVICE_OR_ALL))
                .get("/consumers", consumersOperation(), Watch.ACROSS_MEMBERS);
    }

    private Operation catalogOperation() {
        return Operation.of("Lists the services that the user may see, with counts.", this::catalog)
                .params(NAMESPACE, APPLICATION, STATE, LISTING)
                .returns(Page.class, ServiceRow.class);
    }

    private Response catalog(HttpCall call) {
        Params params = call.params();
        ListQuery listing = params.get(LISTING);
        Comparator<ServiceRow> order = listing.order(COLUMNS, BY_NAME);
        String namespace = params.get(NAMESPACE);
        String application = params.get(APPLICATION);
        ServiceRow.State state = params.get(STATE);
        Function<ServiceKey, ServiceRow> row =
                key -> ServiceRow.of(services.viewOrAbsent(key), outages).withAvoided(instances.avoided(key));
        List<ServiceKey> found = listed(namespace, call.caller())
                .filter(applications.foundBy(listing.search()))
                .filter(key -> application == null || applications.of(key).contains(application))
                // The list of services always asks for these, so spare it counting all instances.
                .filter(key ->
                        state != ServiceRow.State.DOWN || outages.current().containsKey(key))
                .filter(key -> state == null || row.apply(key).state() == state)
                .toList();
        // In the index's own order, only the services on the page need their instances counted.
        Page<ServiceRow> page = listing.sort().isEmpty()
                ? listing.page(found.stream(), found.size()).map(row)
                : listing.page(found.stream().map(row).toList(), order, found.size());
        return RecordJson.success(page.map(each -> each.withAddresses(
                applications.addresses(listing.search(), List.of(each.service().key())))));
    }

    private Operation applicationsOperation() {
        return Operation.of(
                        "Lists the services that the user may see by application, if any of them is a Dubbo interface.",
                        this::applications)
                .params(NAMESPACE, SearchTerms.PARAM, PAGING)
                .returns(Grouped.class);
    }

    private Response applications(HttpCall call) {
        Params params = call.params();
        String namespace = params.get(NAMESPACE);
        Paging paging = params.get(PAGING);
        ListQuery listing = new ListQuery(params.get(SearchTerms.PARAM), "", paging.number(), paging.size());
        if (listed(namespace, call.caller()).noneMatch(Dubbo::isInterface)) {
            return RecordJson.success(new Grouped(null));
        }
        var groups = applications.group(listed(namespace, call.caller()), listing.search());
        return RecordJson.success(new Grouped(listing.page(groups.entrySet().stream(), groups.size())
                .map(group -> applications.row(group.getKey(), group.getValue(), listing.search()))));
    }

    /** Returns the services that a caller may see in order, with those that are down and have expired. */
    private Stream<ServiceKey> listed(@Nullable String namespace, Principal caller) {
        Set<ServiceKey> down = outages.current().keySet();
        Stream<ServiceKey> existing = (namespace == null ? services.namespaces() : List.of(namespace))
                .stream()
                        .flatMap(each ->
                                policy
                                        .readableServices(
                                                caller,
                                                each,
                                                services.services(each).navigableKeySet())
                                        .stream());
        return Stream.concat(
                        down.stream()
                                .filter(key ->
                                        namespace == null || key.namespace().equals(namespace))
                                .filter(policy.readableServices(caller)),
                        existing.filter(key -> !down.contains(key)))
                .sorted();
    }

    private Operation hostsOperation() {
        return Operation.of("Lists the addresses that have instances, 50 at a time.", this::hosts)
                .params(SearchTerms.PARAM, AFTER, Access.VISIBLE)
                .returns(Hosts.class);
    }

    private Response hosts(HttpCall call) {
        Params params = call.params();
        return RecordJson.success(Hosts.find(
                services,
                policy.readableServices(call.caller()),
                params.get(SearchTerms.PARAM),
                params.get(AFTER),
                ListQuery.FIRST.pageSize()));
    }

    private Operation serviceOperation() {
        return Operation.of("Lists the instances of a service, as registered and as shown.", this::service)
                .params(ServiceNames.SERVICE, InstanceRows.LISTING)
                .returns(ServiceDetail.class);
    }

    private Response service(HttpCall call) {
        Params params = call.params();
        ServiceView view = services.viewOrAbsent(params.get(ServiceNames.SERVICE));
        ServiceMetadata settings = view.metadata();
        return RecordJson.success(new ServiceDetail(
                ServiceRow.of(view, outages).withAvoided(instances.avoided(view.key())),
                view.revision(),
                settings == null ? null : settings.protectThreshold(),
                view.payload(Selection.ALL).reachProtectionThreshold(),
                view.revision() == 0 ? null : dns.nameOf(view.key()),
                InstanceRows.page(instances.of(view.key()), params.get(InstanceRows.LISTING))));
    }

    private Operation addressOperation() {
        return Operation.of(
                        "Lists the instances of an address or client, and its first 50 subscriptions.", this::address)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(IP, PORT, CLIENT, InstanceRows.LISTING, Access.VISIBLE)
                .returns(AtAddress.class);
    }

    private Response address(HttpCall call) {
        Params params = call.params();
        ListQuery listing = params.get(InstanceRows.LISTING);
        String client = params.get(CLIENT);
        if (client != null && params.get(IP) != null) {
            throw CLIENT.refusal(client, "none beside ip");
        }
        String target = client == null ? params.get(IP.required()) : client;
        List<InstanceRows.Row> rows =
                client == null ? instances.at(target, params.get(PORT)) : instances.publishedBy(client);
        Consumers.Merged subscriptions =
                consumers.find(Consumers.Query.of(target, null, null, ListQuery.FIRST, policy.readable(call.caller())));
        Page<Consumers.Row> first = subscriptions.found().consumers();
        if (!policy.mayInspect(call.caller(), Resource.EVERYTHING)) {
            Predicate<ServiceKey> visible = policy.readableServices(call.caller());
            rows = rows.stream()
                    .filter(row -> visible.test(row.service().key()))
                    .toList();
            List<Consumers.Row> shown = first.pageItems().stream()
                    .filter(row -> visible.test(row.service().key()))
                    .toList();
            first = ListQuery.FIRST.page(shown.stream(), shown.size());
        }
        return RecordJson.success(new AtAddress(InstanceRows.page(rows, listing), first), subscriptions.unreachable());
    }

    private Operation consumersOperation() {
        return Operation.of(
                        "Lists the subscriptions on all members with their revisions, up to row 2,000.",
                        this::consumers)
                .costing(BrowseRoutes::costOfConsumers)
                .params(
                        ServiceScope.PARAMS,
                        CONSUMER,
                        PARTLY,
                        HELD_IP,
                        PORT,
                        HELD_NETWORK,
                        HELD_ZONE,
                        BEHIND,
                        VERDICT,
                        Consumers.LISTING)
                .returns(Consumers.Found.class);
    }

    /** The wait after a drain asks for a verdict. Many pods do so at once, each for the first rows of its address. */
    private static Cost costOfConsumers(HttpCall call) {
        Params params = call.params();
        if (!params.get(VERDICT)) {
            return Cost.SCAN_ACROSS_MEMBERS;
        }
        return params.sent(HELD_IP) != null && params.get(Consumers.LISTING).depth() <= ListQuery.FIRST.depth()
                ? Cost.URGENT
                : Cost.URGENT_SCAN;
    }

    private Response consumers(HttpCall call) {
        Params params = call.params();
        Consumers.Area area = area(params);
        // A port without an ip is reported as that, even if it is no number.
        Consumers.Address held = params.get(HELD_IP) == null && params.text(PORT.name()) == null
                ? null
                : new Consumers.Address(params.get(HELD_IP.required()), params.get(PORT));
        ServiceScope scope = params.get(ServiceScope.PARAMS);
        boolean decides = params.get(VERDICT);
        if (decides) {
            params.refuse("none beside verdict", BEHIND);
            if (held == null && area == null) {
                params.refuse("only with ip, network or zone", VERDICT);
            }
            if (held != null) {
                // No subscriber has what is no address, so the wait would end at once.
                Names.checkAddress(held.ip());
                Names.checkPort(held.port());
            }
        }
        Consumers.Merged merged = consumers.find(new Consumers.Query(
                scope.namespace(),
                scope.service(),
                params.get(CONSUMER),
                held,
                area,
                held != null || area != null,
                params.get(BEHIND),
                params.get(Consumers.LISTING),
                policy.readable(call.caller()),
                scope.name(),
                params.get(PARTLY)));
        Predicate<ServiceName> isEmpty = service ->
                ServiceRow.of(services.viewOrAbsent(service.key()), outages).serving() == 0;
        return RecordJson.success(decides ? merged.withVerdict(isEmpty) : merged.found(), merged.unreachable());
    }

    private static Consumers.@Nullable Area area(Params params) {
        String network = params.get(HELD_NETWORK);
        if (network != null) {
            params.refuse("none beside network", HELD_IP, PORT, HELD_ZONE);
            TrafficOperator.checkNetwork("network", network);
            return new Consumers.Area(network, "");
        }
        String zone = params.get(HELD_ZONE);
        if (zone != null) {
            params.refuse("none beside zone", HELD_IP, PORT);
            TrafficOperator.checkZoneName("zone", zone);
            return new Consumers.Area("", zone);
        }
        return null;
    }

    private Operation searchOperation() {
        return Operation.of(
                        "Finds up to 8 each of services, addresses, applications, users and configuration entries.",
                        this::search)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(SEARCH)
                .returns(Hits.class);
    }

    private Response search(HttpCall call) {
        SearchTerms search = call.params().get(SEARCH);
        Principal caller = call.caller();
        boolean seesAll = policy.mayInspect(caller, Resource.EVERYTHING);
        Collection<String> addresses = addresses(search, caller);
        // The whole address of an instance asks for no name, so it needs no look at all of those.
        String term = String.join(" ", search.terms());
        if (IpAddresses.literal(term) != null && addresses.stream().anyMatch(Spellings.of(term))) {
            Hits found = new Hits(List.of(), addresses, List.of(), List.of(), List.of(), null, 0, 0, Map.of());
            return RecordJson.success(found, List.of());
        }
        List<ServiceKey> matching = listed(null, caller)
                .filter(key -> applications.isNamed(search, key))
                .toList();
        // Shortest first, so that an exact match is never crowded out.
        List<ServiceName> named = matching.stream()
                .sorted(Comparator.comparingInt(key -> key.name().length()))
                .limit(HITS_MAX)
                .map(ServiceName::of)
                .toList();
        List<ApplicationCatalog.Name> providing = listed(null, caller)
                .filter(Dubbo::isInterface)
                .flatMap(key -> ApplicationCatalog.ofInterface(services.viewOrAbsent(key)).stream()
                        .filter(search::match)
                        .map(name -> new ApplicationCatalog.Name(key.namespace(), name)))
                .distinct()
                .sorted(Comparator.comparingInt(name -> name.application().length()))
                .limit(HITS_MAX)
                .toList();
        List<String> unreachable = new ArrayList<>();
        List<String> users = policy.isAdministrator(caller)
                ? policy.accounts().users().keySet().stream()
                        .filter(search::match)
                        .sorted()
                        .toList()
                : List.of();
        List<ConfigKey> entries = store.state().configuration().keySet().stream()
                .filter(key -> search.match(search.nameOf(key.group(), key.dataId())))
                .filter(policy.readableEntries(caller))
                .toList();
        Hits hits = new Hits(
                named,
                addresses,
                seesAll ? consumers.applications(search, unreachable) : List.of(),
                users.stream().limit(HITS_MAX).toList(),
                first(entries),
                providing.isEmpty() ? null : providing,
                matching.size(),
                users.size(),
                entries.stream()
                        .collect(Collectors.groupingBy(ConfigKey::namespace, TreeMap::new, Collectors.counting())));
        return RecordJson.success(hits, unreachable);
    }

    private static List<EntryName> first(List<ConfigKey> entries) {
        return entries.stream()
                .sorted(Comparator.comparing((ConfigKey key) -> Dubbo.isGenerated(key.group(), key.dataId()))
                        .thenComparingInt(key -> key.dataId().length()))
                .limit(HITS_MAX)
                .map(key -> new EntryName(key.namespace(), key.group(), key.dataId()))
                .toList();
    }

    private Collection<String> addresses(SearchTerms search, Principal caller) {
        return Hosts.find(services, policy.readableServices(caller), search, "", HITS_MAX).hosts().stream()
                .map(Hosts.Row::ip)
                .toList();
    }
}
