package io.registry.server.console;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Grant;
import io.registry.server.auth.Resource;
import io.registry.server.core.Core;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.ClientCatalog.Published;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.model.Fault;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.diagnostics.ApplicationNames;
import io.registry.server.diagnostics.Providers;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/core/clients}: which applications run which version of a client, on all members. */
final class ClientVersionRoutes {

    /** Clients choose their names and versions. */
    private static final int ROWS_MAX = 10_000;

    private static final int ADDRESSES_MAX = 10;

    private static final Param<String> NAMESPACE = Param.text(
                    "namespaceId", "Only clients that use something in this namespace.")
            .map(ConfigNames::namespace);

    private record Query(@Nullable String namespace, List<Grant> readable) {

        Predicate<Resource> shown() {
            Predicate<Resource> granted = Grant.anyOf(readable);
            return resource -> (namespace == null || namespace.equals(resource.namespace())) && granted.test(resource);
        }
    }

    /**
     * The clients with one application, version and protocol. The first two are empty if they are unknown.
     *
     * @param count of connections; over HTTP, of addresses
     * @param addresses the first ten
     */
    private record ClientVersion(
            String application, String version, String protocol, int count, List<String> addresses) {

        static final Comparator<ClientVersion> ORDER = Comparator.comparing(ClientVersion::application)
                .thenComparing(ClientVersion::version)
                .thenComparing(ClientVersion::protocol);

        static ClientVersion of(String application, String version, String protocol, String address) {
            return new ClientVersion(
                    Consumers.truncate(application),
                    Consumers.truncate(version),
                    protocol,
                    1,
                    List.of(Consumers.truncate(address)));
        }

        ClientVersion plus(ClientVersion other) {
            List<String> first = Stream.concat(addresses.stream(), other.addresses.stream())
                    .distinct()
                    .sorted()
                    .limit(ADDRESSES_MAX)
                    .toList();
            return new ClientVersion(application, version, protocol, count + other.count, first);
        }
    }

    private record Part(List<ClientVersion> rows) {}

    private final Core core;
    private final HttpSubscriptions subscriptions;
    private final ConfigListeners.Polls polls;
    private final AccessPolicy policy;
    private final Function<Query, ClusterCalls.Results<Part>> parts;

    ClientVersionRoutes(Core core, ConsoleFeature.Sources sources, ClusterCalls cluster, AccessPolicy policy) {
        this.core = core;
        this.subscriptions = sources.subscriptions();
        this.polls = sources.polls();
        this.policy = policy;
        parts = cluster.define("clients", Query.class, Part.class, this::local);
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core", Access.ANY_USER)
                .get(
                        "/clients",
                        Operation.of(
                                        "Counts clients by application and version: those that register, subscribe or listen"
                                                + " to something that you may read.",
                                        this::list)
                                .costing(Cost.SCAN_ACROSS_MEMBERS)
                                .params(NAMESPACE)
                                .returns(ClientVersion[].class));
    }

    private Response list(HttpCall call) {
        Query query = new Query(call.params().get(NAMESPACE), policy.readable(call.caller()));
        ClusterCalls.Results<Part> results = parts.apply(query);
        // Every member knows these, and none keeps their versions.
        Stream<ClientVersion> beating = published(query, query.shown())
                .filter(each -> each.instance().ephemeral() && !ClientCatalog.isConnection(each.client()))
                .map(each ->
                        ClientVersion.of(ApplicationNames.inferred(each), "", "http", EurekaMark.ipOf(each.instance())))
                .distinct();
        return RecordJson.success(
                summed(Stream.concat(
                        results.byMember().values().stream().flatMap(part -> part.rows().stream()), beating)),
                results.unreachable());
    }

    private Stream<Published> published(Query query, Predicate<Resource> shown) {
        return core.discovery().keys(query.namespace()).stream()
                .filter(service -> shown.test(Resource.of(service)))
                .flatMap(service -> core.clientCatalog().publishedIn(service).stream());
    }

    private Part local(Query query) {
        Predicate<Resource> shown = query.shown();
        Applications names = new Applications(core, query.readable());
        Providers providers = new Providers(core, service -> shown.test(Resource.of(service)));
        Predicate<ClientId> listed = shown.test(Resource.EVERYTHING) ? any -> true : usesAny(query, shown);
        Stream<ClientVersion> connected = core.clients().connections().entrySet().stream()
                .filter(each -> listed.test(each.getKey()))
                .map(each -> ofConnection(each.getKey(), each.getValue(), providers, names));
        Stream<ClientVersion> subscribed = subscriptions.all().stream()
                .filter(each -> shown.test(Resource.of(each.service())))
                .map(HttpSubscriptions.Subscription::endpoint)
                .map(each -> ClientVersion.of(names.at(each.app(), each.ip()), each.agent(), "http", each.ip()));
        Stream<ClientVersion> polling = polls.clients(key -> shown.test(Resource.of(key)))
                .map(each -> ClientVersion.of(
                        names.at(each.application(), each.address()), each.version(), "http", each.address()));
        return new Part(summed(
                Stream.concat(connected, Stream.concat(subscribed, polling).distinct())));
    }

    /** Starts from the services that are shown, so that those of other teams cost next to nothing. */
    private Predicate<ClientId> usesAny(Query query, Predicate<Resource> shown) {
        Set<String> users = new HashSet<>();
        published(query, shown).forEach(each -> users.add(each.client()));
        for (ServiceKey service : core.pushes().subscribedServices(key -> shown.test(Resource.of(key)))) {
            core.pushes().forSubscribers(service, (client, clusters) -> users.add(client.value()));
        }
        return id -> users.contains(id.value())
                || core.configListeners().entries(id).stream().anyMatch(key -> shown.test(Resource.of(key)));
    }

    private static ClientVersion ofConnection(
            ClientId id, ConnectionDetails connection, Providers providers, Applications names) {
        Providers.Provider provider = providers.registeredBy(id.value(), null);
        String address = connection.address().apparent();
        String name = provider == null
                ? names.at(connection.appName(), address, connection.address().declared())
                : Applications.shown(connection.appName(), ApplicationNames.inferred(provider.main()));
        return ClientVersion.of(name, connection.version(), "grpc", address);
    }

    private static List<ClientVersion> summed(Stream<ClientVersion> clients) {
        Map<ClientVersion, ClientVersion> rows = new TreeMap<>(ClientVersion.ORDER);
        clients.forEach(each -> {
            rows.merge(each, each, ClientVersion::plus);
            if (rows.size() > ROWS_MAX) {
                throw Fault.LIST_TOO_LONG.error(
                        "applications and versions: too many (expected: at most " + ROWS_MAX + "; name a namespace)");
            }
        });
        return List.copyOf(rows.values());
    }
}
