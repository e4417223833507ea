package io.registry.server.api.admin;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.member.Subscription;
import io.registry.server.core.member.SubscriptionFilter;
import io.registry.server.core.model.Fault;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.net.ip.Spellings;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;

/** Lists clients with their publications and subscriptions, in v2 and v3. */
final class ClientRoutes {

    private static final Param.Given<String> CLIENT = Param.text(
                    "clientId", "The id of a connection, or ip:port#true (ephemeral) or ip:port#false (persistent).")
            .argument();
    private static final Param.Given<Boolean> AGGREGATION =
            Param.bool("aggregation", "Whether to ask the other members too.").orElse(true);
    private static final Param<Boolean> EPHEMERAL = Param.bool(
            "ephemeral",
            "Whether to list ephemeral or persistent instances. By default v3 lists both, and v2 the ephemeral ones.");
    private static final Param<String> IP = Param.text("ip", "Only entries with this address.");
    private static final Param<Integer> PORT = Param.integer("port", "Only entries with this port.");
    private static final ParamGroup<BiPredicate<String, Integer>> ADDRESS =
            ParamGroup.of(ClientRoutes::address, IP, PORT);

    /** The hint in the error for an oversized list. */
    private static final String OF_A_SERVICE = "those of one service";

    /** Has the fields of both versions. */
    record Subscriber(String clientId, String ip, int port, String appName, String agent, String address) {
        static Subscriber of(Subscription each) {
            return new Subscriber(
                    each.client(), each.ip(), each.port(), each.app(), each.agent(), each.ip() + ":" + each.port());
        }
    }

    private final ClientCatalog clients;
    private final SubscriberSearch subscribers;
    private final ReferenceTime time;

    ClientRoutes(ClientCatalog clients, SubscriberSearch subscribers, ReferenceTime time) {
        this.clients = clients;
        this.subscribers = subscribers;
        this.time = time;
    }

    void addTo(Routes routes) {
        addTo(
                routes,
                "/v2/ns/client",
                new V2ClientFormat(),
                V2ClientFormat.Client.class,
                V2ClientFormat.Service[].class,
                V2ClientFormat.Publisher[].class);
        addTo(
                routes,
                "/v3/admin/ns/client",
                new V3ClientFormat(),
                V3ClientFormat.Client.class,
                V3ClientFormat.Service[].class,
                V3ClientFormat.Publisher[].class);
    }

    private <C, S, P> void addTo(
            Routes routes,
            String base,
            ClientFormat<C, S, P> format,
            Class<C> client,
            Class<S[]> services,
            Class<P[]> publishers) {
        routes.under(base, Access.inspect(Subject.ALL))
                .get("/list", idsOperation())
                .get("", detailOperation(format, client))
                .get("/publish/list", publishedOperation(format, services))
                .get("/subscribe/list", subscribedOperation(format, services))
                .with(Access.inspect(Subject.SERVICE))
                .get("/service/publisher/list", publishersOperation(format, publishers))
                .get("/service/subscriber/list", subscribersOperation());
    }

    private Operation idsOperation() {
        return Operation.of("Lists the ids of the clients.", call -> ids()).returns(String[].class);
    }

    private Response ids() {
        return ResultBody.success(PageBody.list(new Utf8Json(1024), clients.ids(), OF_A_SERVICE));
    }

    private <C> Operation detailOperation(ClientFormat<C, ?, ?> format, Class<C> client) {
        return Operation.of("Describes a client.", call -> detail(call, format))
                .costing(Cost.SMALL)
                .params(CLIENT)
                .returns(client);
    }

    private Response detail(HttpCall call, ClientFormat<?, ?, ?> format) {
        ClientCatalog.Summary client = found(call);
        ConnectionDetails connection = client.connection();
        return RecordJson.success(
                format.client(client, connection == null ? time.now() : connection.connectedMillis()));
    }

    private <S> Operation publishedOperation(ClientFormat<?, S, ?> format, Class<S[]> services) {
        return Operation.of("Lists the instances of a client.", call -> published(call, format))
                .params(CLIENT)
                .returns(services);
    }

    private Response published(HttpCall call, ClientFormat<?, ?, ?> format) {
        Utf8Json body = new Utf8Json(1024).beginArray();
        for (ClientCatalog.Published published : clients.publishedBy(found(call).id())) {
            append(body, format.published(published.service(), published.instance()), OF_A_SERVICE);
        }
        return ResultBody.success(body.endArray());
    }

    private <S> Operation subscribedOperation(ClientFormat<?, S, ?> format, Class<S[]> services) {
        return Operation.of("Lists the subscriptions of a client.", call -> subscribed(call, format))
                .params(CLIENT, AGGREGATION)
                .returns(services);
    }

    /** A client that this node does not know may be connected to another member. */
    private Response subscribed(HttpCall call, ClientFormat<?, ?, ?> format) {
        String id = call.params().get(CLIENT);
        boolean known = clients.find(id) != null;
        boolean everywhere = call.params().get(AGGREGATION) && !known;
        Utf8Json body = new Utf8Json(1024).beginArray();
        Set<ServiceKey> services = new HashSet<>();
        List<String> unreachable =
                call.await(subscribers.find(SubscriptionFilter.ofClient(id), everywhere, subscription -> {
                    if (services.add(subscription.service())) {
                        append(body, format.subscribed(subscription), OF_A_SERVICE);
                    }
                }));
        if (!known && services.isEmpty() && unreachable.isEmpty()) {
            throw unknown(id);
        }
        return ResultBody.success(body.endArray(), unreachable);
    }

    private <P> Operation publishersOperation(ClientFormat<?, ?, P> format, Class<P[]> publishers) {
        return Operation.of("Lists a service's publishers.", call -> publishers(call, format))
                .params(ServiceNames.SERVICE_ARGUMENT, EPHEMERAL, ADDRESS)
                .returns(publishers);
    }

    private Response publishers(HttpCall call, ClientFormat<?, ?, ?> format) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE_ARGUMENT);
        Boolean ephemeral = call.params().get(EPHEMERAL);
        boolean both = ephemeral == null && call.params().dialect() == NacosDialect.V3;
        BiPredicate<String, Integer> wanted = call.params().get(ADDRESS);
        Utf8Json body = new Utf8Json(1024).beginArray();
        for (ClientCatalog.Published published : clients.publishedIn(service)) {
            Instance instance = published.instance();
            if ((both || instance.ephemeral() == Objects.requireNonNullElse(ephemeral, true))
                    && wanted.test(instance.ip(), instance.port())) {
                append(body, format.publisher(published.client(), instance), "by ip");
            }
        }
        return ResultBody.success(body.endArray());
    }

    private Operation subscribersOperation() {
        return Operation.of("Lists a service's subscribers.", this::subscribersOf)
                .params(ServiceNames.SERVICE_ARGUMENT, AGGREGATION, ADDRESS)
                .returns(Subscriber[].class);
    }

    private Response subscribersOf(HttpCall call) {
        SubscriptionFilter filter = SubscriptionFilter.of(call.params().get(ServiceNames.SERVICE_ARGUMENT));
        boolean everywhere = call.params().get(AGGREGATION);
        BiPredicate<String, Integer> wanted = call.params().get(ADDRESS);
        Utf8Json body = new Utf8Json(1024).beginArray();
        Set<String> subscribed = new HashSet<>();
        List<String> unreachable = call.await(subscribers.find(filter, everywhere, subscription -> {
            // In Nacos a connection has port 0, and nacos-maintainer-client must name a port.
            boolean fits = wanted.test(subscription.ip(), subscription.port())
                    || wanted.test(subscription.ip(), subscription.ownPort());
            if (fits && subscribed.add(subscription.client())) {
                append(body, Subscriber.of(subscription), "by ip");
            }
        }));
        return ResultBody.success(body.endArray(), unreachable);
    }

    private ClientCatalog.Summary found(HttpCall call) {
        String id = call.params().get(CLIENT);
        ClientCatalog.Summary client = clients.find(id);
        if (client == null) {
            throw unknown(id);
        }
        return client;
    }

    private static RegistryException unknown(String id) {
        return Fault.NO_CLIENT.error("clientId [ " + id + " ] not exist");
    }

    private static BiPredicate<String, Integer> address(Params params) {
        String wantedIp = params.get(IP);
        int wantedPort = Objects.requireNonNullElse(params.get(PORT), -1);
        return (ip, port) ->
                (wantedIp == null || Spellings.same(wantedIp, ip)) && (wantedPort < 0 || wantedPort == port);
    }

    private static void append(Utf8Json list, Object item, String shorter) {
        PageBody.checkRoom(list, PageBody.BYTES_MAX, shorter);
        list.rawValue(RecordJson.bytes(item));
    }
}
