package io.registry.server.console;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.core.Core;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.outage.Outages;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.SubscriptionState;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.diagnostics.ApplicationNames;
import io.registry.server.diagnostics.Providers;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/graph}: who subscribes to a service, and what its own clients subscribe to, on all members. */
final class GraphRoutes {

    /** Per direction. */
    private static final int NODES_MAX = 100;

    /** What each member sends per direction. Up to here, the number of omitted nodes is exact. */
    private static final int PART_MAX = 1_000;

    /**
     * A caller or callee. A caller with neither {@code application} nor {@code summary} stands for all unnamed clients.
     *
     * @param summary without metadata, which for all nodes could exceed what a change stream carries
     * @param guessed whether only IP addresses tie these subscriptions to the calling service
     */
    private record Node(
            @Nullable String application, @Nullable ServiceRow summary, int subscriptions, boolean guessed) {}

    /**
     * @param ownSubscriptions those of the service's clients to what they provide themselves, which are in neither list
     * @param calleesHidden those that the user may not discover
     */
    private record Graph(
            ServiceRow summary,
            int ownSubscriptions,
            List<Node> callers,
            int callersOmitted,
            List<Node> callees,
            int calleesOmitted,
            int calleesHidden) {}

    /**
     * The other end of some subscriptions.
     *
     * @param declared the name that the client gives itself
     * @param registered the name in the metadata of its instance
     */
    private record End(
            @Nullable ServiceName service,
            @Nullable String declared,
            @Nullable String registered) {}

    private record Edge(End end, int subscriptions, boolean guessed) {

        Edge plus(Edge other) {
            return new Edge(end, subscriptions + other.subscriptions, guessed && other.guessed);
        }
    }

    /** One direction on one member. */
    private record Edges(List<Edge> first, int omitted) {

        static Edges of(Map<End, Edge> all) {
            List<Edge> first = all.values().stream()
                    .sorted(Comparator.comparingInt(Edge::subscriptions).reversed())
                    .limit(PART_MAX)
                    .toList();
            return new Edges(first, all.size() - first.size());
        }
    }

    private record Part(int own, Edges callers, Edges callees) {}

    private record Client(End end, Set<ServiceKey> provides, boolean guessed) {}

    private static final Comparator<Node> ORDER = Comparator.comparingInt(GraphRoutes::rank)
            .thenComparing(Comparator.comparingInt(Node::subscriptions).reversed())
            .thenComparing(
                    node -> node.summary() == null ? null : node.summary().service(),
                    Comparator.nullsLast(ServiceName.ORDER))
            .thenComparing(Node::application, Comparator.nullsLast(Comparator.naturalOrder()));

    private final Core core;
    private final ServiceManager services;
    private final Outages outages;
    private final Consumers consumers;
    private final AccessPolicy policy;
    private final Function<ServiceName, ClusterCalls.Results<Part>> parts;

    GraphRoutes(Core core, Consumers consumers, ClusterCalls cluster, AccessPolicy policy) {
        this.core = core;
        this.services = core.local().services();
        this.outages = core.outages();
        this.consumers = consumers;
        this.policy = policy;
        parts = cluster.define("graph", ServiceName.class, Part.class, service -> local(service.key()));
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns", Access.inspect(Subject.SERVICE))
                .get("/graph", graphOperation(), Watch.ACROSS_MEMBERS);
    }

    private Operation graphOperation() {
        return Operation.of(
                        "Lists up to 100 each of a service's callers and callees, from the subscriptions on all members.",
                        this::graph)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(ServiceNames.SERVICE)
                .returns(Graph.class);
    }

    private Response graph(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE);
        ClusterCalls.Results<Part> results = parts.apply(ServiceName.of(service));
        Collection<Part> all = results.byMember().values();
        Predicate<End> visible = end -> end.service() == null
                || policy.mayInspect(call.caller(), Resource.of(end.service().key()));
        // The list of consumers shows the declared name to this user too.
        List<Node> callers = nodes(edges(all, Part::callers)
                .map(edge -> visible.test(edge.end())
                        ? edge
                        : new Edge(new End(null, edge.end().declared(), null), edge.subscriptions(), false)));
        List<Node> callees = nodes(edges(all, Part::callees).filter(edge -> visible.test(edge.end())));
        long hidden = edges(all, Part::callees)
                .map(Edge::end)
                .filter(visible.negate())
                .distinct()
                .count();
        Graph graph = new Graph(
                ServiceRow.of(services.viewOrAbsent(service), outages),
                all.stream().mapToInt(Part::own).sum(),
                callers.stream().limit(NODES_MAX).toList(),
                omitted(callers, all, Part::callers),
                callees.stream().limit(NODES_MAX).toList(),
                omitted(callees, all, Part::callees),
                (int) hidden);
        return RecordJson.success(graph, results.unreachable());
    }

    private static Stream<Edge> edges(Collection<Part> all, Function<Part, Edges> direction) {
        return all.stream().flatMap(part -> direction.apply(part).first().stream());
    }

    /** Members may have omitted the same edges, so theirs do not add up. */
    private static int omitted(List<Node> nodes, Collection<Part> all, Function<Part, Edges> direction) {
        return Math.max(0, nodes.size() - NODES_MAX)
                + all.stream().map(direction).mapToInt(Edges::omitted).max().orElse(0);
    }

    private List<Node> nodes(Stream<Edge> edges) {
        Map<End, List<Edge>> byNode = edges.collect(Collectors.groupingBy(edge -> nodeOf(edge.end())));
        return byNode.values().stream().map(this::node).sorted(ORDER).toList();
    }

    /** One node stands for a Dubbo application, for a service whatever its clients call themselves, or for a name. */
    private static End nodeOf(End end) {
        if (end.registered() != null) {
            return new End(null, null, end.registered());
        }
        return end.service() == null ? end : new End(end.service(), null, null);
    }

    private Node node(List<Edge> edges) {
        Edge sum = edges.stream().reduce(Edge::plus).orElseThrow();
        ServiceName service = sum.end().service();
        return new Node(
                edges.stream()
                        .flatMap(edge ->
                                Stream.of(edge.end().declared(), edge.end().registered()))
                        .filter(Objects::nonNull)
                        .min(Comparator.naturalOrder())
                        .orElse(null),
                // The record of a consumer names its application, but lists other applications too.
                service == null || (sum.end().registered() != null && Dubbo.isConsumerRecord(service.key()))
                        ? null
                        : ServiceRow.of(services.viewOrAbsent(service.key()), outages)
                                .withoutMetadata(),
                sum.subscriptions(),
                sum.guessed());
    }

    /** Trouble comes first, so that a bound never hides it. */
    private static int rank(Node node) {
        ServiceRow row = node.summary();
        if (row == null) {
            return 2;
        }
        // Dubbo also subscribes to spellings of an interface that nobody provides.
        if (row.instances() == 0 && Dubbo.isInterface(row.service().key())) {
            return 3;
        }
        if (row.serving() == 0) {
            return 0;
        }
        return row.serving() < row.instances() ? 1 : 2;
    }

    private Part local(ServiceKey service) {
        Applications applications = new Applications(core, List.of());
        Map<ClientId, Client> clients = new HashMap<>();
        Map<End, Edge> callers = new HashMap<>();
        Map<End, Edge> callees = new HashMap<>();
        AtomicInteger own = new AtomicInteger();
        Consumer<SubscriptionState> visit = state -> {
            Client client =
                    clients.computeIfAbsent(state.client(), any -> client(state, service.namespace(), applications));
            if (client == null) {
                return;
            }
            boolean serves = client.provides().contains(service);
            if (serves && client.provides().contains(state.service())) {
                own.incrementAndGet();
            } else if (serves) {
                End end = new End(ServiceName.of(state.service()), null, null);
                callees.merge(end, new Edge(end, 1, client.guessed()), Edge::plus);
            } else if (state.service().equals(service)) {
                callers.merge(client.end(), new Edge(client.end(), 1, client.guessed()), Edge::plus);
            }
        };
        Predicate<ClientId> mayServe = mayServe(service, applications.providersIn(service.namespace()));
        SubscriptionState.forClients(core.pushes(), mayServe, visit);
        SubscriptionState.forEach(core.pushes(), service, state -> {
            if (!mayServe.test(state.client())) {
                visit.accept(state);
            }
        });
        return new Part(own.get(), Edges.of(callers), Edges.of(callees));
    }

    /** Admits at least the subscribers that {@link Applications#match} ties to an instance of the service. */
    private Predicate<ClientId> mayServe(ServiceKey service, Providers providers) {
        Set<String> connections = new HashSet<>();
        Set<String> ips = new HashSet<>();
        providers
                .processesOf(core.clientCatalog().publishedIn(service).stream())
                .flatMap(List::stream)
                .forEach(each -> {
                    connections.add(each.client());
                    if (Providers.isGuessable(each)) {
                        ips.add(each.instance().ip());
                    }
                });
        return client -> connections.contains(client.value()) || (!ips.isEmpty() && isAt(client, ips));
    }

    private boolean isAt(ClientId subscriber, Set<String> ips) {
        ConnectionDetails connection = core.clients().details(subscriber);
        return connection == null
                ? ips.contains(HttpSubscriptions.ipOf(subscriber))
                : ips.contains(connection.address().apparent())
                        || ips.contains(connection.address().declared());
    }

    /** Returns null if the subscriber has just left. */
    private @Nullable Client client(SubscriptionState state, String namespace, Applications applications) {
        Consumers.Identity who = consumers.identify(state);
        if (who == null) {
            return null;
        }
        String declared = ApplicationNames.declared(who.application());
        Applications.Match match =
                applications.match(namespace, state.client(), who).orElse(null);
        if (match == null) {
            return new Client(new End(null, declared, null), Set.of(), false);
        }
        Providers.Provider provider = match.provider();
        String registered = provider.application();
        End end = new End(
                ServiceName.of(provider.main().service()),
                declared,
                registered == null ? null : Consumers.truncate(registered));
        return new Client(end, provider.services(), match.guessed());
    }
}
