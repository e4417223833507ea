package io.registry.server.core.replication;

import static io.registry.api.model.PreservedMetadata.ENABLE_CLIENT_BEAT;
import static io.registry.api.model.PreservedMetadata.HEART_BEAT_TIMEOUT;
import static io.registry.api.model.PreservedMetadata.IP_DELETE_TIMEOUT;
import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroConfig;
import io.registry.distro.SavedRecord;
import io.registry.distro.member.Responsibility;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.Trio;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.storage.WarmRestart;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A heartbeat instance without an owner keeps its own timeouts. Its client is silent unless a test says otherwise. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class OrphanTimeoutTest {

    private static final ServiceKey ORDERS = service("orders");
    private static final String IP = "127.0.0.9";
    private static final Map<String, String> NINETY_SECONDS = Map.of(IP_DELETE_TIMEOUT, "90000");

    private enum Listed {
        HEALTHY,
        UNHEALTHY,
        ABSENT
    }

    private final Trio trio = new Trio();

    /** A port for which node 1 is responsible, and node 2 in its absence. */
    private final int port = IntStream.range(1, 1_000)
            .filter(each -> trio.node(1).distro.isResponsibleFor(IP + ":" + each))
            .filter(each -> Responsibility.among(List.of(trio.node(2).id, trio.node(3).id), IP + ":" + each)
                    .equals(trio.node(2).id))
            .findFirst()
            .orElseThrow();

    private long sinceMillis;

    @Test
    void orphanIsUnhealthyAfterTheOwnerLeaseAndRemovedAfterItsDeleteTimeout() {
        register(NINETY_SECONDS);
        killOwner();

        assertAt(58, Listed.HEALTHY);
        assertAt(61, Listed.UNHEALTHY);
        assertAt(88, Listed.UNHEALTHY);
        assertAt(91, Listed.ABSENT);
    }

    @Test
    void orphanIsUnhealthy30SecondsAfterAGracefulShutdown() {
        register(NINETY_SECONDS);
        trio.node(1).loop.post(trio.node(1).distro::leave);
        killOwner();

        assertAt(28, Listed.HEALTHY);
        assertAt(31, Listed.UNHEALTHY);
        assertAt(91, Listed.ABSENT);
    }

    @Test
    void orphanIsHealthyUntilItsHeartbeatTimeout() {
        register(Map.of(HEART_BEAT_TIMEOUT, "70000", IP_DELETE_TIMEOUT, "90000"));
        killOwner();

        assertAt(68, Listed.HEALTHY);
        assertAt(71, Listed.UNHEALTHY);
        assertAt(91, Listed.ABSENT);
    }

    @Test
    void shortTimeoutsDoNotShortenTheGracePeriod() {
        register(Map.of(HEART_BEAT_TIMEOUT, "6000", IP_DELETE_TIMEOUT, "9000"));
        killOwner();

        assertAt(58, Listed.HEALTHY);
        assertAt(61, Listed.ABSENT);
    }

    @Test
    void theLongestTimeoutDoesNotOverflow() {
        register(Map.of(IP_DELETE_TIMEOUT, "9".repeat(18)));
        killOwner();

        assertAt(120, Listed.UNHEALTHY);
        assertThat(trio.node(2).loop.failures()).isZero();
    }

    @Test
    void anOverrideSetsTheTimeout() {
        register(Map.of());
        commit(new NamingCommand.PutOverride(
                ORDERS,
                OverrideTarget.WHOLE_SERVICE,
                new InstanceOverride(null, null, NINETY_SECONDS, 1, InstanceOverride.NEVER)));
        killOwner();

        assertAt(88, Listed.UNHEALTHY);
        assertAt(91, Listed.ABSENT);
    }

    @Test
    void aLateHeartbeatRevivesIt() {
        register(NINETY_SECONDS);
        killOwner();
        assertAt(80, Listed.UNHEALTHY);

        beat(2);

        assertAt(81, Listed.HEALTHY);
        assertAt(94, Listed.HEALTHY);
    }

    @Test
    void anOwnerThatReturnsRestoresItsHealth() {
        register(NINETY_SECONDS);
        killOwner();
        for (int second = 10; second <= 70; second += 10) {
            beat(1);
            advanceTo(second);
        }
        assertAt(70, Listed.UNHEALTHY);

        trio.cutOff.clear();

        assertAt(74, Listed.HEALTHY);
    }

    @Test
    void theMemberThatAdoptedItWaitsForTheHeartbeatToTheReturningOwner() {
        register(Map.of());
        killOwner();
        advanceTo(7);
        beat(2);
        for (int second = 9; second <= 19; second += 5) {
            advanceTo(second);
            beat(1);
        }

        trio.cutOff.clear();

        assertAt(23, Listed.HEALTHY);
        assertAt(24, Listed.HEALTHY);
        beat(1);
        assertAt(38, Listed.HEALTHY);
        assertAt(40, Listed.UNHEALTHY);
        assertAt(55, Listed.ABSENT);
    }

    @Test
    void orphanSurvivesARestartOfItsOwner() {
        register(NINETY_SECONDS);
        trio.restart(1);

        assertAt(88, Listed.UNHEALTHY);
        assertThat(listed(trio.node(1).local.services())).isEqualTo(Listed.UNHEALTHY);
        assertAt(91, Listed.ABSENT);
        assertThat(listed(trio.node(1).local.services())).isEqualTo(Listed.ABSENT);
    }

    @Test
    void aMemberThatStartsLaterKeepsBothTimes() {
        register(Map.of(HEART_BEAT_TIMEOUT, "70000", IP_DELETE_TIMEOUT, "90000"));
        killOwner();
        advanceTo(40);

        trio.restart(3);

        assertAt(68, Listed.HEALTHY);
        assertAt(71, Listed.UNHEALTHY);
        assertAt(88, Listed.UNHEALTHY);
        assertAt(91, Listed.ABSENT);
    }

    @Test
    void aMinorityDoesNotMarkItUnhealthy() {
        register(NINETY_SECONDS);
        killOwner();
        trio.cutOff.add(trio.node(2).id);

        assertAt(120, Listed.HEALTHY);
    }

    @Test
    void anExemptInstanceStaysUntilItIsDeregistered() {
        register(Map.of(ENABLE_CLIENT_BEAT, "true", IP_DELETE_TIMEOUT, "90000"));
        killOwner();
        advanceTo(200);
        trio.restart(3);
        assertAt(400, Listed.HEALTHY);

        trio.node(2).core.operators().instances().deregister(CALLER, ORDERS, CoreFixture.at(IP, port));

        assertAt(401, Listed.ABSENT);
    }

    @Test
    void orphanStaysWhileHealthChecksAreOff() {
        register(Map.of());
        commit(new AdminCommand.SetSwitch(Switches.CHECK, "false"));
        killOwner();
        assertAt(100, Listed.HEALTHY);

        commit(new AdminCommand.SetSwitch(Switches.CHECK, "true"));

        assertAt(131, Listed.ABSENT);
    }

    @Test
    void orphanSurvivesWarmRestartsButACrashLoopDoesNotExtendIt(@TempDir Path directory) throws IOException {
        CoreFixture first = new CoreFixture();
        first.start(List.of());
        first.operators.instances().register(CALLER, ORDERS, instance(NINETY_SECONDS));

        CoreFixture second = restarted(first, directory);
        second.time.advance(Duration.ofSeconds(10));
        CoreFixture third = restarted(second, directory);

        third.time.advance(Duration.ofSeconds(19));
        assertThat(listed(third.services)).isEqualTo(Listed.HEALTHY);
        third.time.advance(Duration.ofSeconds(60));
        assertThat(listed(third.services)).isEqualTo(Listed.UNHEALTHY);
        third.time.advance(Duration.ofSeconds(2));
        assertThat(listed(third.services)).isEqualTo(Listed.ABSENT);
    }

    @Test
    void orphanSavedByAnOlderVersionStartsHealthy(@TempDir Path directory) throws IOException {
        CoreFixture before = new CoreFixture();
        before.start(List.of());
        before.operators.instances().register(CALLER, ORDERS, instance(NINETY_SECONDS));
        Duration lease = DistroConfig.defaults().ownerLease();
        CoreFixture after = new CoreFixture();

        after.start(saved(before, directory).stream()
                .map(each -> new SavedRecord<>(each.record(), lease))
                .toList());

        after.time.advance(Duration.ofSeconds(29));
        assertThat(listed(after.services)).isEqualTo(Listed.HEALTHY);
    }

    private static CoreFixture restarted(CoreFixture before, Path directory) throws IOException {
        CoreFixture after = new CoreFixture();
        after.start(saved(before, directory));
        return after;
    }

    private static Collection<SavedRecord<ClientData>> saved(CoreFixture before, Path directory) throws IOException {
        WarmRestart snapshot = new WarmRestart(
                directory,
                Duration.ofSeconds(10),
                DistroConfig.defaults().ownerLease(),
                before.loop,
                before.time,
                before.distro,
                Runnable::run);
        snapshot.writeNow();
        return snapshot.load();
    }

    private Instance instance(Map<String, String> metadata) {
        return new Instance("", IP, port, 1, true, true, true, "DEFAULT", metadata);
    }

    private void register(Map<String, String> metadata) {
        trio.node(1).core.operators().instances().register(CALLER, ORDERS, instance(metadata));
        trio.time.advance(Duration.ofMillis(100));
        sinceMillis = trio.time.monotonicMillis();
    }

    private void beat(int node) {
        trio.node(node).core.operators().instances().beat(CALLER, ORDERS, IP, port, null);
    }

    private void commit(PersistentCommand command) {
        for (int number = 1; number <= 3; number++) {
            Trio.Node node = trio.node(number);
            node.loop.post(() -> node.local
                    .services()
                    .changed(node.local.store().apply(command).change()));
        }
    }

    private void killOwner() {
        trio.cutOff.add(trio.node(1).id);
    }

    private void advanceTo(int seconds) {
        trio.time.advance(Duration.ofMillis(sinceMillis + seconds * 1_000L - trio.time.monotonicMillis()));
    }

    private void assertAt(int seconds, Listed expected) {
        advanceTo(seconds);
        assertThat(List.of(
                        listed(trio.node(2).local.services()),
                        listed(trio.node(3).local.services())))
                .as("nodes 2 and 3 after %d s", seconds)
                .containsOnly(expected);
    }

    private Listed listed(ServiceManager services) {
        Instance instance = services.viewOrAbsent(ORDERS).instance(IP, port);
        if (instance == null) {
            return Listed.ABSENT;
        }
        return instance.healthy() ? Listed.HEALTHY : Listed.UNHEALTHY;
    }
}
