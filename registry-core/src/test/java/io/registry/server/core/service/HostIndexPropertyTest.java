package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.CALLER;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroConfig;
import io.registry.distro.model.ClientId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.CoreFixture.Receiver;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.push.SubscriptionState;
import io.registry.server.net.ip.Spellings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** After each of many random calls, whatever an index answers is what a walk over everything finds. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class HostIndexPropertyTest {

    private static final List<String> HOSTS = List.of(
            "10.0.0.1",
            "::ffff:10.0.0.1",
            "10.0.0.2",
            "10.1.0.1",
            "fd00::1",
            "[FD00::1]",
            "fd00:0:0:0:0:0:0:1",
            "fd00::1%eth0",
            "fd01::2",
            "db.example",
            "DB.example");

    private static final List<DrainOperator.Target> TARGETS = Stream.<DrainOperator.Target>concat(
                    HOSTS.stream().map(host -> new DrainOperator.OfAddress(new Drain.Address(host, -1))),
                    Stream.of(
                            new DrainOperator.OfAddress(new Drain.Address("10.0.0.2", 81)),
                            new DrainOperator.OfNetwork("10.0.0.0/16"),
                            new DrainOperator.OfNetwork("fd00::/16"),
                            new DrainOperator.OfZone("a")))
            .toList();

    private static final List<ServiceKey> SERVICES = IntStream.range(0, 6)
            .mapToObj(i -> new ServiceKey(i % 2 == 0 ? "public" : "dev", "G", "s" + i))
            .toList();

    private static final MassLossConfig RETAINS_SOON =
            new MassLossConfig(true, 40, 3, 2, Duration.ofSeconds(15), Duration.ofSeconds(60), 1_000);

    private final Set<String> seen = new TreeSet<>();

    @Test
    void indexesAgreeWithAWalk() {
        for (int seed = 0; seed < 5; seed++) {
            Node node = new Node(seed);
            for (int step = 0; step < 300; step++) {
                node.step();
                node.check("seed " + seed + ", step " + step);
            }
        }
        assertThat(seen).containsExactly("drained", "holder of a lost host", "retained", "skipped subscription");
    }

    @Test
    void aLostHostConcernsASubscriberUntilItAcknowledgesAListWithoutIt() {
        Node node = new Node(0);
        ServiceKey service = SERVICES.get(0);
        Receiver leaving = node.clients.get(0);
        Receiver subscriber = node.clients.get(1);
        node.connections.register(CALLER, leaving.client, service, CoreFixture.instance("10.0.0.1", 80));
        node.connections.register(CALLER, subscriber.client, service, CoreFixture.instance("10.0.0.2", 80));
        node.connections.subscribe(subscriber.client, service, Selection.ALL);
        Drain drain = TARGETS.get(0).resolve(node.catalog, 0);

        node.connections.deregister(CALLER, leaving.client, service);
        node.core.time.advance(Duration.ofSeconds(1));
        assertThat(node.visited(drain)).hasSize(1);

        node.acknowledge(subscriber);
        assertThat(node.visited(drain)).isEmpty();
    }

    private record Subscribed(ClientId client, ServiceKey service) {}

    private final class Node {
        final CoreFixture core = new CoreFixture(DistroConfig.defaults(), RETAINS_SOON);
        final ConnectionOperator connections = core.operators.connections();
        final ClientCatalog catalog = core.core.clientCatalog();
        final List<Receiver> clients = new ArrayList<>();
        final Random random;
        int connected;

        Node(int seed) {
            random = new Random(seed);
            core.start(List.of());
            IntStream.range(0, 10).forEach(i -> clients.add(connect()));
        }

        private Receiver connect() {
            return core.connect("1_127.0.0.1_" + connected++);
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private Map<String, String> metadata() {
            return any(List.of(Map.of(), Map.of(), Map.of("zone", "a"), Map.of(EurekaMark.IP_KEY, any(HOSTS))));
        }

        private Instance instance(boolean ephemeral) {
            return new Instance(
                    "", any(HOSTS), 80 + random.nextInt(3), 1, true, true, ephemeral, "DEFAULT", metadata());
        }

        void step() {
            ServiceKey service = any(SERVICES);
            Receiver client = any(clients);
            Instance instance = instance(true);
            OverrideTarget address = OverrideTarget.address(instance.ip(), instance.port());
            try {
                switch (random.nextInt(20)) {
                    case 0, 1, 2 -> connections.register(CALLER, client.client, service, instance);
                    case 3 ->
                        connections.registerBatch(CALLER, client.client, service, List.of(instance, instance(true)));
                    case 4 -> connections.deregister(CALLER, client.client, service);
                    case 5 -> core.operators.instances().register(CALLER, service, instance);
                    case 6 -> core.operators.instances().register(CALLER, SERVICES.get(0), instance(false));
                    case 7 ->
                        core.services.viewOrAbsent(service).instances().stream()
                                .limit(1)
                                .forEach(each -> core.operators.instances().cancel(CALLER, service, each));
                    case 8 -> lose(random.nextInt(8));
                    case 9, 10 -> connections.subscribe(client.client, service, Selection.ALL);
                    case 11 -> connections.unsubscribe(client.client, service, Selection.ALL);
                    case 12, 13 ->
                        clients.stream().filter(any -> random.nextBoolean()).forEach(this::acknowledge);
                    case 14 -> core.operators.drains().start(any(TARGETS), core.time.wallMillis() + 20_000);
                    case 15 -> core.operators.drains().remove(any(TARGETS));
                    case 16 ->
                        core.operators.overrides().set(service, address, new InstancePatch(2.0, null, metadata()), 0);
                    case 17 ->
                        core.operators
                                .overrides()
                                .of(service)
                                .forEach(each -> core.operators.overrides().remove(service, each.target()));
                    default -> core.time.advance(Duration.ofMillis(random.nextInt(10) == 0 ? 70_000 : 700));
                }
            } catch (RegistryException refused) {
                // Such as an instance of the other kind.
            }
        }

        private void lose(int count) {
            for (int i = 0; i < count; i++) {
                connections.gone(clients.remove(0).client, false);
                clients.add(connect());
            }
        }

        void acknowledge(Receiver client) {
            List.copyOf(client.pushes).forEach(push -> connections.acknowledged(client.client, push.id(), true));
        }

        Set<Subscribed> visited(Drain drain) {
            Set<Subscribed> found = new HashSet<>();
            SubscriptionState.forHolders(
                    core.pushes,
                    core.services.hosts().mayBeCovered(List.of(drain)),
                    state -> assertThat(found.add(new Subscribed(state.client(), state.service())))
                            .isTrue());
            return found;
        }

        void check(String where) {
            for (DrainOperator.Target target : TARGETS) {
                checkHolders(target.resolve(catalog, 0), where + ", " + target);
            }
            for (ServiceKey service : SERVICES) {
                for (Instance each : core.services.viewOrAbsent(service).instances()) {
                    assertThat(each.enabled())
                            .as(where)
                            .isEqualTo(!core.services.drains().covers(each));
                    note("drained", !each.enabled());
                }
            }
            note("retained", core.guard.held() > 0);
            for (String namespace : List.of("public", "dev")) {
                Set<ServiceKey> keys = core.services.services(namespace).keySet();
                assertThat(core.services.serviceCount(namespace)).as(where).isEqualTo(keys.size());
                assertThat(core.services.listedCount(namespace))
                        .as(where)
                        .isEqualTo(keys.stream()
                                .mapToInt(key -> core.services.viewOrAbsent(key).size())
                                .sum());
            }
            checkClients(where);
        }

        private void checkHolders(Drain drain, String where) {
            Drains sought = new Drains(List.of(drain), core.services.zones());
            Set<ServiceKey> listing = core.services.hosts().mayBeCovered(List.of(drain));
            for (ServiceKey service : SERVICES) {
                boolean lists = lists(core.services.viewOrAbsent(service).past(), service, sought);
                assertThat(!lists || listing.contains(service)).as(where).isTrue();
            }
            Set<Subscribed> visited = visited(drain);
            SubscriptionState.forClients(core.pushes, any -> true, state -> {
                boolean found = visited.contains(new Subscribed(state.client(), state.service()));
                boolean holds = lists(state.acknowledged(), state.service(), sought)
                        || lists(state.lastNonEmpty(), state.service(), sought);
                assertThat(!holds || found).as(where).isTrue();
                note("holder of a lost host", holds && !listing.contains(state.service()));
                note("skipped subscription", !found);
            });
        }

        private static boolean lists(@Nullable PastView past, ServiceKey service, Drains sought) {
            return past != null
                    && Objects.requireNonNull(past.view(service)).instances().stream()
                            .anyMatch(sought::covers);
        }

        private void checkClients(String where) {
            List<ClientCatalog.Published> all = SERVICES.stream()
                    .sorted()
                    .flatMap(service -> catalog.publishedIn(service).stream())
                    .toList();
            Set<String> ids = new TreeSet<>();
            Set<String> hosts = new HashSet<>();
            clients.forEach(each -> ids.add(each.client.value()));
            for (ClientCatalog.Published each : all) {
                ids.add(each.client());
                EurekaMark.hostsOf(each.instance()).forEach(host -> hosts.add(Spellings.key(host)));
            }
            assertThat(core.services.hosts().keys()).as(where).isEqualTo(hosts);
            assertThat(catalog.ids()).as(where).isEqualTo(List.copyOf(ids));
            ClientCatalog.Counts counts = catalog.counts();
            assertThat(counts.connections() + counts.ephemeral() + counts.persistent())
                    .as(where)
                    .isEqualTo(ids.size());
            for (String id : ids) {
                assertThat(catalog.publishedBy(id))
                        .as(where)
                        .isEqualTo(all.stream()
                                .filter(each -> each.client().equals(id))
                                .toList());
            }
        }

        private void note(String situation, boolean occurs) {
            if (occurs) {
                seen.add(situation);
            }
        }
    }
}
