package io.registry.server.api.admin;

import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.server.api.naming.AdminInstanceRoutes;
import io.registry.server.api.naming.CheckSecrets;
import io.registry.server.api.naming.Deregistrations;
import io.registry.server.api.naming.FormInstances;
import io.registry.server.api.naming.SubscriberList;
import io.registry.server.api.naming.V1ServiceRoutes;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.DenialReport;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.balance.BalanceConfig;
import io.registry.server.core.balance.MemberLoads;
import io.registry.server.core.balance.Rebalancer;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientResets;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.replication.ServiceRepair;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.Selection;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosRoutes;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.net.ip.CallerAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lists that grow with all that is registered, and have no pages. */
@Tag("limits")
@Tag("slow")
class ListsOfEverythingTest {

    /** As long as a name may be, of characters that take three bytes. */
    private static final String LONG = "\u540d".repeat(500);

    private final CoreFixture node = new CoreFixture();
    private final Routes routes = NacosRoutes.open();

    ListsOfEverythingTest() {
        SubscriberSearch subscribers = new SubscriberSearch(
                node.time,
                node.clients,
                node.pushes,
                new HttpSubscriptions(node.loop, node.time, node.pushes, (endpoint, ready) -> node.connect("http")),
                node.members,
                Runnable::run);
        new PrometheusRoutes(node.discovery, 100_000).addTo(routes);
        AccessPolicy policy = new AccessPolicy(
                node.store,
                credentials -> Authenticator.Identity.unknown("not asked here"),
                new AccessConfig(AccessConfig.Login.OPEN, AccessConfig.Login.OPEN, AccessConfig.Login.OPEN),
                new DenialReport(() -> 0),
                () -> 0,
                denial -> {});
        new V1ServiceRoutes(
                        node.operators.services(),
                        node.discovery,
                        new SubscriberList(subscribers),
                        new CheckSecrets(policy))
                .addTo(routes);
        new ClientRoutes(
                        new ClientCatalog(node.clients, node.services, node.store),
                        subscribers,
                        new ReferenceTime(node.time))
                .addTo(routes);
        MemberLoads loads = new MemberLoads(node.members, node.clients, () -> true, () -> 0, () -> 0);
        new LoaderRoutes(node.clients, loads, rebalancer(loads)).addTo(routes);
        Deregistrations deregistrations = new Deregistrations(node.operators.instances(), node.discovery, event -> {});
        FormInstances forms = new FormInstances(node.operators.instances(), deregistrations, new Switches(node.store));
        new AdminInstanceRoutes(forms, node.operators.instances(), node.discovery).addTo(routes);
        new VerifyRoutes(new ServiceRepair(node.loop, node.distro, node.services, node.members), node.services)
                .addTo(routes);
    }

    private Rebalancer rebalancer(MemberLoads loads) {
        ClientResets resets = new ClientResets() {
            @Override
            public boolean reset(ClientId client, @Nullable String host, int port) {
                return false;
            }

            @Override
            public void rejectNewClients() {}
        };
        BalanceConfig config = new BalanceConfig(false, Duration.ZERO, 1, Duration.ZERO);
        return new Rebalancer(node.loop, node.time, bound -> 0, node.members, loads, node.clients, resets, config);
    }

    private Response get(String path, String query) {
        HttpCall call = new HttpCall("GET", path, Params.parse(query, new byte[0]), name -> null, "127.0.0.1");
        Route route = Objects.requireNonNull(routes.find("GET", path));
        return route.handler().handle(call.on(route));
    }

    private static String text(Response response) {
        return new String(response.head(), StandardCharsets.UTF_8)
                + new String(response.shared(), StandardCharsets.UTF_8);
    }

    private void keep(PersistentCommand command) {
        node.services.changed(node.store.apply(command).change());
    }

    @Test
    void namesOfServicesAreRefusedWhereTheyWouldBeTooManyBytes() {
        for (int i = 0; i < 12_000; i++) {
            ServiceKey service = new ServiceKey(i % 100 == 0 ? "few" : "many", "G", LONG + i);
            keep(new NamingCommand.PutService(service, ServiceMetadata.plain(false)));
        }

        for (String query : List.of("", "namespaceId=many")) {
            assertThatThrownBy(() -> get("/v1/ns/service/names", query))
                    .isInstanceOf(RegistryException.class)
                    .hasMessage("bytes of this list: more than 16777216 (expected: fewer, such as by namespaceId or"
                            + " expr)");
        }
        assertThat(text(get("/v1/ns/service/names", "namespaceId=few"))).endsWith("\"count\":120}");
    }

    @Test
    void clientsAreRefusedWhereTheyWouldBeTooManyBytes() {
        ServiceKey orders = service("orders");
        String ip = "\u540d".repeat(120);
        for (int i = 0; i < 48_000; i++) {
            keep(new NamingCommand.PutInstance(orders, CoreFixture.instance(ip + i, 80)));
        }
        keep(new NamingCommand.PutInstance(orders, CoreFixture.instance("10.0.0.1", 80)));

        assertThatThrownBy(() -> get("/v3/admin/ns/client/list", ""))
                .isInstanceOf(RegistryException.class)
                .hasMessage("bytes of this list: more than 16777216 (expected: fewer, such as those of one service)");
        String publishers = "/v2/ns/client/service/publisher/list";
        assertThatThrownBy(() -> get(publishers, "serviceName=orders"))
                .isInstanceOf(RegistryException.class)
                .hasMessage("bytes of this list: more than 16777216 (expected: fewer, such as by ip)");
        assertThat(text(get(publishers, "serviceName=orders&ip=10.0.0.1"))).contains("10.0.0.1:80#false");
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
    void eachConnectionThatSubscribesIsListedOnceHoweverManyThereAre() {
        for (int i = 0; i < 1_500; i++) {
            ClientId client = node.connect("c" + i).client;
            node.operators.connections().subscribe(client, service("orders"), Selection.ALL);
            node.operators.connections().subscribe(client, service("orders"), Selection.of("east"));
            node.operators.connections().subscribe(client, service("orders-old"), Selection.ALL);
        }

        String found = text(get("/v3/admin/ns/client/service/subscriber/list", "serviceName=orders"));

        assertThat(found.split("clientId", -1)).hasSize(1_501);
    }

    @Test
    void instancesOfAClusterAreRefusedWhereTheyWouldBeTooManyBytes() {
        ServiceKey orders = service("orders");
        Map<String, String> metadata = Map.of("pad", "\u540d".repeat(1_000));
        for (int i = 0; i < 6_000; i++) {
            node.store.apply(new NamingCommand.PutInstance(
                    orders, new Instance("", "10.0.0.1", i, 1, i % 100 == 0, true, false, "DEFAULT", metadata)));
        }
        new PersistentStore().restore(node.store.state()).forEach(node.services::changed);

        String list = "/v3/admin/ns/instance/list";
        assertThatThrownBy(() -> get(list, "serviceName=orders"))
                .isInstanceOf(RegistryException.class)
                .hasMessage("bytes of this list: more than 16777216 (expected: fewer, such as by healthyOnly, or the"
                        + " pages of /v3/console/ns/instance/list)");
        assertThat(text(get(list, "serviceName=orders&healthyOnly=true"))).contains("\"port\":5900,");
    }

    @Test
    void verificationListsAtMost1000HiddenAddresses() {
        ServiceKey orders = service("orders");
        for (int client = 1; client <= 3; client++) {
            List<InstanceBytes> instances = new ArrayList<>();
            for (int port = 1; port <= 400; port++) {
                instances.add(InstanceBytes.of(CoreFixture.instance("10.0.0." + client, port), orders));
            }
            ClientData data = ClientData.EMPTY.with(orders, Publication.of(instances));
            ClientId id = new ClientId("c" + client);
            node.loop.post(() -> node.distro.publish(id, ClientKind.CONNECTION, data, List.of(orders)));
        }
        keep(new NamingCommand.PutService(orders, ServiceMetadata.plain(false)));

        String found = text(get("/v3/admin/core/cluster/distro/service/verify", "serviceName=orders"));

        assertThat(found).contains("\"hidden\":3,", "\"10.0.0.3:200\"").doesNotContain("\"10.0.0.3:201\"");
    }

    @Test
    void connectionsAreRefusedWhereTheyWouldBeTooManyBytes() {
        Map<String, String> labels = new HashMap<>();
        for (int i = 0; i < 32; i++) {
            labels.put("\u540d".repeat(250) + i, "\u540d".repeat(250));
        }
        ConnectionDetails details =
                new ConnectionDetails(CallerAddress.direct("127.0.0.1"), 1, "test", "app", labels, 0);
        CoreFixture.Receiver receiver = node.connect("first");
        assertThat(text(get("/v2/core/loader/current", ""))).contains("\"connectionId\":\"first\"");
        for (int i = 0; i < 400; i++) {
            node.operators
                    .connections()
                    .connected(new ClientId("c" + i), details, HolderId.ofConnection(new ClientId("c" + i)), receiver);
        }

        assertThatThrownBy(() -> get("/v2/core/loader/current", ""))
                .isInstanceOf(RegistryException.class)
                .hasMessage("bytes of this list: more than 16777216 (expected: fewer, such as one client by its"
                        + " clientId)");
    }

    @Test
    void targetsForPrometheusHaveTheBoundOfTheirNode() {
        for (int i = 0; i < 500; i++) {
            keep(new NamingCommand.PutInstance(service("orders"), CoreFixture.instance("10.0.0." + i, 80)));
        }

        assertThatThrownBy(() -> get("/prometheus", ""))
                .isInstanceOf(RegistryException.class)
                .hasMessage(
                        "bytes of this list: more than 100000 (expected: fewer, such as by namespaceId in the path)");
    }
}
