package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.TrafficCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class DrainTest extends Publishers {

    private static final String IP = "10.0.0.100";
    private static final DrainOperator.Target HOST = at(IP, Drain.Address.ALL_PORTS);

    private final List<PersistentChange> committed = new ArrayList<>();
    private final UnkeptLog log = new UnkeptLog(
            core.loop,
            core.store,
            change -> {
                committed.add(change);
                core.services.changed(change);
            },
            () -> core.logInOrder);
    private final DrainOperator drains = new DrainOperator(
            core.services, new ClientCatalog(core.clients, core.services, core.store), log, core.time);

    @BeforeEach
    void start() {
        core.start(List.of());
    }

    @Test
    void oneCommandDisablesAHostEverywhereAndRevisesOnlyItsServices() {
        ServiceKey persistent = new ServiceKey("dev", "shop", "stock");
        register(2);
        persist(persistent, IP, true);
        persist(service("elsewhere"), "10.0.0.10", true);
        committed.clear();
        List<ServiceKey> revised = new ArrayList<>();
        core.witness = event -> {
            if (event instanceof RegistryEvent.ServiceChanged changed) {
                revised.add(changed.service());
            }
        };

        drain(HOST, 0);

        assertThat(committed).hasSize(1);
        assertThat(revised).containsExactly(persistent, orders);
        assertThat(served(orders)).containsExactly(address(1));
        assertThat(served(persistent)).isEmpty();
        assertThat(core.services.viewOrAbsent(orders).instances())
                .extracting(Instance::enabled)
                .containsExactly(false, true);
    }

    @Test
    void laterRegistrationsAreDrainedInOldAndNewServices() {
        registerAt("other", instance("10.0.0.101", 80));
        drain(HOST, 0);

        register(1);
        core.operators.instances().register(CoreFixture.CALLER, service("new"), instance(IP, 0));

        assertThat(served(orders)).containsExactly(address(1));
        assertThat(served(service("new"))).isEmpty();
        drains.remove(HOST.id());
        assertThat(served(service("new"))).containsExactly(IP + ":0");
    }

    @Test
    void aDrainBeatsOverridesAndItsRemovalLeavesThem() {
        register(1);
        registerAt("second", instance(IP, 81));
        core.operators.overrides().set(orders, OverrideTarget.address(IP, 80), new InstancePatch(7.0, true, null), 0);
        drain(HOST, 0);
        core.operators.instances().update(orders, CoreFixture.at(IP, 81), 1, false, Map.of());
        assertThat(served(orders)).isEmpty();

        drains.remove(HOST.id());

        assertThat(served(orders)).containsExactly(address(0));
        assertThat(weightOfFirst()).isEqualTo(7);
    }

    @Test
    void aDrainExpiresWithoutALeaderAndIsRemovedOnceThereIsOne() {
        register(1);
        Drain drain = drain(HOST, 7);
        List<RegistryEvent> events = new ArrayList<>();
        core.witness = events::add;
        core.logInOrder = false;

        core.time.advance(Duration.ofMillis(6_999));
        assertThat(served(orders)).isEmpty();
        core.time.advance(MILLI);
        assertThat(served(orders)).containsExactly(address(0));
        assertThat(drains.list()).isEmpty();
        assertThat(core.store.state().drains()).hasSize(1);

        core.logInOrder = true;
        core.time.advance(Duration.ofSeconds(5));
        assertThat(core.store.state()).isEqualTo(PersistentState.EMPTY);
        assertThat(events)
                .filteredOn(RegistryEvent.DrainEnded.class::isInstance)
                .containsExactly(new RegistryEvent.DrainEnded(drain, null));
    }

    @Test
    void anExtendedDrainSurvivesItsFirstExpiry() {
        Drain first = drain(HOST, 1);
        Drain second = drain(HOST, 60);

        core.time.advance(Duration.ofSeconds(2));
        log.propose(new TrafficCommand.ExpireDrains(first.expiresAtMillis()));

        assertThat(drains.list()).containsExactly(second);
    }

    @Test
    void ofTwoSpellingsThatRacedTheNamedOneEnds() {
        for (String network : List.of("10.1.0.0/16", "10.1.0.5/16")) {
            log.propose(new TrafficCommand.PutDrain(new Drain("network:" + network, List.of(), 0, network, "")));
        }

        drains.remove(new DrainOperator.OfNetwork("10.1.0.5/16"));

        assertThat(drains.list()).extracting(Drain::network).containsExactly("10.1.0.0/16");
    }

    @Test
    void overlappingDrainsEndIndependently() {
        register(1);
        registerAt("second", instance(IP, 81));
        Drain host = drain(HOST, 1);
        Drain client = drain(new DrainOperator.OfClient("client0"), 0);
        assertThat(drains.list()).containsExactlyInAnyOrder(host, client);
        assertThat(served(orders)).isEmpty();

        core.time.advance(SECOND);

        assertThat(served(orders)).containsExactly(IP + ":81");
    }

    @Test
    void neitherAHoldNorTheThresholdBringsAnInstanceBack() {
        log.propose(new NamingCommand.PutService(
                orders,
                new ServiceMetadata(
                        true, 1, Map.of(), ServiceMetadata.plain(true).selector())));
        register(10);
        drain(HOST, 0);

        lose(0, 8);
        assertThat(served(orders)).isEqualTo(addresses(1, 10));
        long revision = core.services.revision(orders);
        drain(at("10.0.0.101", 80), 0);

        assertThat(core.guard.held()).isEqualTo(8);
        assertThat(served(orders)).isEqualTo(addresses(2, 10));
        assertThat(core.services.revision(orders)).isGreaterThan(revision);
    }

    @Test
    void thePreviewNamesServicesThatLoseTheirLastUsableInstance() {
        register(2);
        persist(service("already down"), IP, false);
        persist(service("other drained"), IP, true);
        persist(service("other drained"), "10.0.0.2", true);
        persist(service("other unhealthy"), IP, true);
        persist(service("other unhealthy"), "10.0.0.3", false);
        registerAt("second", instance(IP, 81));
        drain(at("10.0.0.2", 80), 0);

        assertThat(drains.preview(HOST))
                .isEqualTo(new DrainOperator.Preview(
                        5, 4, 2, List.of(service("other drained"), service("other unhealthy"))));
    }

    @Test
    void thePreviewCountsMoreThanItNames() {
        for (int i = 0; i < 1_001; i++) {
            persist(service("s" + i), IP, true);
        }

        DrainOperator.Preview preview = drains.preview(HOST);

        assertThat(preview.emptiedCount()).isEqualTo(1_001);
        assertThat(preview.emptied()).hasSize(1_000);
    }

    @Test
    void aSnapshotBringsAndRemovesDrains() {
        register(1);
        drain(HOST, 0);
        PersistentState drained = core.store.state();

        core.loop.post(() -> core.store.restore(PersistentState.EMPTY).forEach(core.services::changed));
        assertThat(served(orders)).containsExactly(address(0));
        core.loop.post(() -> core.store.restore(drained).forEach(core.services::changed));
        assertThat(served(orders)).isEmpty();
    }

    @Test
    void atTheLimitADrainCanBeReplacedButNotAdded() {
        List<Drain.Address> many = IntStream.range(0, 9_999)
                .mapToObj(port -> new Drain.Address("10.0.0.2", port))
                .toList();
        log.propose(new TrafficCommand.PutDrain(new Drain("many", many, 0)));
        drain(HOST, 0);
        drain(HOST, 60);

        assertThatThrownBy(() -> drain(at(IP, 80), 0))
                .hasMessage("drained addresses: 10000 and 1 more (expected: at most 10000)");
    }

    private static DrainOperator.Target at(String ip, int port) {
        return new DrainOperator.OfAddress(new Drain.Address(ip, port));
    }

    private Drain drain(DrainOperator.Target target, long seconds) {
        long expiry = seconds == 0 ? InstanceOverride.NEVER : core.time.wallMillis() + 1_000 * seconds;
        return drains.start(target, expiry).toCompletableFuture().join();
    }

    private void persist(ServiceKey service, String ip, boolean healthy) {
        log.propose(new NamingCommand.PutInstance(
                service, new Instance("", ip, 80, 1, healthy, true, false, "DEFAULT", Map.of())));
    }

    private List<String> served(ServiceKey service) {
        return core.services.viewOrAbsent(service).payload(Selection.ALL).snapshot().instances().stream()
                .map(each -> each.instance().address())
                .sorted()
                .toList();
    }
}
