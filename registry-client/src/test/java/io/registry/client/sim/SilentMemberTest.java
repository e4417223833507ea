package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.client.SimulatedServices;
import io.registry.client.Transport;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import io.registry.distro.sim.engine.SimProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that accept connections but do not respond, in virtual time. */
class SilentMemberTest {

    /** Enough clients that some begin at each member. */
    private static final int CLIENTS = 24;

    private static final long LONG_MILLIS = 600_000;

    private final SimLoop time = new SimLoop();
    private final Chance chance = new Chance(1);
    private final SimRegistry registry = new SimRegistry(
            time, SimRegistry.Make.OURS, chance.of("registry"), (service, address) -> {}, (service, address) -> {});
    private final List<SimNetwork> networks = new ArrayList<>();
    private List<SimServer> members = List.of();
    private boolean login;

    private void start(boolean withLogin) {
        login = withLogin;
        SimAccess access = new SimAccess(time, chance.of("access"), login, 18_000);
        members = Stream.of("10.0.0.1", "10.0.0.2", "10.0.0.3")
                .map(host -> new SimServer(time, registry, access, host))
                .toList();
        members.forEach(SimServer::start);
    }

    private NamingService client(Transport transport) {
        Chance own = chance.of("process " + networks.size());
        SimRuntime runtime = new SimRuntime(time, new SimProcess(time), own.of("threads"), loop -> {
            SimNetwork network = new SimNetwork(time, own.of("network"), loop, members);
            networks.add(network);
            return network;
        });
        RegistryClient options = RegistryClient.builder()
                .serverAddr("10.0.0.1,10.0.0.2,10.0.0.3")
                .transport(transport)
                .clientIp("10.1.0.1")
                .cacheDirectory(Path.of("never-written"));
        return new SimulatedServices(() -> runtime).build(login ? options.credentials("me", "secret") : options);
    }

    private long millis(Runnable call) {
        long before = time.nowMillis();
        call.run();
        return time.nowMillis() - before;
    }

    private SimServer memberOf(NamingService naming) {
        return members.stream()
                .filter(member -> naming.status().server().startsWith(member.host()))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"GRPC, true, 1", "GRPC, false, 1", "HTTP, true, 1", "HTTP, false, 1", "GRPC, true, 2"})
    void eachSilentMemberDelaysAFirstLookupByHalfASecondAtMost(Transport transport, boolean withLogin, int silent) {
        start(withLogin);
        members.subList(0, silent).forEach(member -> member.standStill(LONG_MILLIS));
        List<Long> took = new ArrayList<>();

        for (int i = 0; i < CLIENTS; i++) {
            NamingService naming = client(transport);
            took.add(millis(() -> naming.getAllInstances("orders")));
        }

        assertThat(took).allMatch(each -> each < 500L * silent + 100).anyMatch(each -> each >= 500L * silent);
    }

    @Test
    void onlyOneConnectionIsSetUpWhenAllMembersRespondLate() {
        start(false);
        members.forEach(member -> member.standStill(1_200));
        NamingService naming = client(Transport.GRPC);
        time.pass(1_100);
        assertThat(networks.get(0).open()).isEqualTo(3);

        naming.registerInstance("orders", "10.1.0.1", 80);
        time.pass(20_000);

        assertThat(networks.get(0).open()).isEqualTo(1);
        assertThat(members.stream().mapToInt(SimServer::setups).sum()).isEqualTo(1);
        assertThat(naming.figures().connections()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDistantMemberIsReachedWhenTheNearOnesRefuseTheSetup(int near) {
        start(false);
        members.subList(0, near).forEach(SimServer::refuseSetups);
        members.subList(near, members.size()).forEach(member -> member.distanceMillis(1_200));
        List<NamingService> clients =
                Stream.generate(() -> client(Transport.GRPC)).limit(CLIENTS).toList();

        time.pass(20_000);

        assertThat(clients).allMatch(naming -> naming.figures().connections() == 1);
        assertThat(networks).allMatch(network -> network.open() == 1);
    }

    @Test
    void aReconnectDoesNotWaitForTheMemberThatWasLost() {
        start(true);
        NamingService naming = client(Transport.GRPC);
        naming.registerInstance("orders", "10.1.0.1", 80);
        time.pass(10_000);
        SimServer lost = memberOf(naming);

        lost.resetConnections();
        lost.standStill(LONG_MILLIS);
        time.pass(600);

        assertThat(naming.status().registered()).isEqualTo(1);
        assertThat(memberOf(naming)).isNotSameAs(lost);
    }

    @Test
    void closingEndsEveryAttempt() {
        start(false);
        members.forEach(member -> member.standStill(LONG_MILLIS));
        NamingService naming = client(Transport.GRPC);
        time.pass(600);
        assertThat(networks.get(0).open()).isEqualTo(2);

        naming.close();
        time.pass(600);

        assertThat(networks.get(0).open()).isZero();
    }

    @Test
    void anHttpWriteIsNeverSentToTwoMembersAtOnce() {
        start(false);
        members.forEach(member -> member.standStill(2_000));
        NamingService naming = client(Transport.HTTP);
        List<Integer> open = new ArrayList<>();
        time.after(1_900, () -> open.add(networks.get(0).open()));

        naming.registerInstance("orders", "10.1.0.1", 80);

        assertThat(open).containsExactly(1);
    }

    @Test
    void anHttpReadStaysWithAMemberThatHasBecomeSlow() {
        start(false);
        NamingService naming = client(Transport.HTTP);
        naming.getAllInstances("orders", false);
        members.forEach(member -> member.standStill(2_000));
        List<Integer> open = new ArrayList<>();
        time.after(1_900, () -> open.add(networks.get(0).open()));

        naming.getAllInstances("orders", false);

        assertThat(open).containsExactly(1);
    }
}
