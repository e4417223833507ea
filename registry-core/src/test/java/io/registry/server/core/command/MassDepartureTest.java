package io.registry.server.core.command;

import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.model.ClientId;
import io.registry.distro.task.Slice;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.Trio;
import io.registry.server.core.client.ClientData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The removal of each application takes a millisecond of virtual time on every member. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class MassDepartureTest {

    private static final int APPLICATIONS = 300;

    private final Trio trio = new Trio(new NodeLimits(1_000, 1_000, 1L << 30, 200, 1_024));
    private final Operators first = trio.node(1).core.operators();

    @Test
    void aRegistrationWaitsForOneDepartureAndEveryMemberRemovesTheRestInSlices() {
        List<ClientId> applications = connect();
        ClientId neighbour = CoreFixture.connect(first, "neighbour").client;
        List<Map<Long, Integer>> removals = List.of(removalsByTurn(1), removalsByTurn(2), removalsByTurn(3));
        List<Integer> listedAtAnswer = new ArrayList<>();

        trio.node(1).loop.post(() -> {
            applications.forEach(client -> first.connections().gone(client, false));
            first.connections()
                    .register(CALLER, neighbour, service("shop"), instance("127.0.0.2", 80))
                    .thenRun(() -> listedAtAnswer.add(listed(1)));
        });
        trio.time.advance(Duration.ofSeconds(1));

        assertThat(listedAtAnswer).containsExactly(APPLICATIONS);
        removals.forEach(MassDepartureTest::assertSliced);
        for (int member = 1; member <= 3; member++) {
            assertThat(listed(member)).isOne();
            assertThat(trio.node(member).distro.orphanCount()).isZero();
            assertThat(trio.node(member).distro.status().tombstones()).isEqualTo(APPLICATIONS);
        }
    }

    @Test
    void theInstancesOfALostMemberExpireInSlices() {
        connect();
        Map<Long, Integer> removals = removalsByTurn(2);

        trio.cutOff.add(trio.node(1).id);
        trio.time.advance(Duration.ofMinutes(2));

        assertSliced(removals);
    }

    private List<ClientId> connect() {
        List<ClientId> applications = IntStream.range(0, APPLICATIONS)
                .mapToObj(i -> CoreFixture.connect(first, "application" + i).client)
                .toList();
        applications.forEach(client ->
                first.connections().register(CALLER, client, service(client.value()), instance("127.0.0.1", 80)));
        trio.time.advance(Duration.ofSeconds(20));
        assertThat(listed(2)).isEqualTo(APPLICATIONS);
        return applications;
    }

    private Map<Long, Integer> removalsByTurn(int member) {
        Trio.Node node = trio.node(member);
        Map<Long, Integer> removals = new HashMap<>();
        List<DistroListener<ServiceKey, ClientData>> listeners =
                new ArrayList<>(node.local.replicas().subscribers());
        listeners.add((DistroChange<ServiceKey, ClientData> change) -> {
            if (change.isGone()) {
                trio.time.pause(Duration.ofMillis(1));
                removals.merge(node.loop.turns(), 1, Integer::sum);
            }
        });
        node.local.replicas().subscribers(node.local.services(), listeners);
        return removals;
    }

    private static void assertSliced(Map<Long, Integer> removals) {
        assertThat(removals.values()).allMatch(count -> count <= Slice.MILLIS);
        assertThat(removals.values().stream().mapToInt(count -> count).sum()).isEqualTo(APPLICATIONS);
    }

    private int listed(int member) {
        return trio.node(member).local.services().instanceCount();
    }
}
