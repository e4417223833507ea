package io.registry.server.core.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.Trio;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.MirrorIds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The imports of a mirror among three members. */
class ImportOperatorTest {

    private static final ServiceKey ORDERS = CoreFixture.service("orders");
    private static final String SOURCE = "a1";
    private static final Duration DOWN = Duration.ofSeconds(7);

    private final Trio trio = new Trio();

    @Test
    void allMembersListACopyOnceAndNoneCountsAClient() {
        publish(1, SOURCE, copy(1));
        publish(2, SOURCE, copy(1));

        assertThat(ports(3)).containsExactly(1);
        assertThat(trio.node(1).core.clientCatalog().ids()).isEmpty();
        assertThat(trio.node(1).core.clients().connections()).isEmpty();
    }

    @Test
    void anInvalidInstanceOrAFullMemberHoldsUpNothingElse() {
        Instance heavy = copy(3).with(20_000, true, Map.of());
        assertThat(publish(1, SOURCE, copy(1), copy(2), heavy).invalid()).containsOnlyKeys(heavy.key());

        Instance[] many = IntStream.rangeClosed(2, 1_002)
                .mapToObj(ImportOperatorTest::copy)
                .toArray(Instance[]::new);

        assertThat(publish(1, SOURCE, many).noRoom()).isNotNull();
        assertThat(ports(2)).containsExactly(2);
    }

    @Test
    void anInstanceRegisteredHereWinsOverItsCopyWhileItIsHealthy() {
        Instance original = CoreFixture.instance("10.0.0.1", 1);
        var unused = trio.node(1).core.operators().instances().register(CoreFixture.CALLER, ORDERS, original);
        trio.time.advance(Duration.ofSeconds(1));

        publish(2, SOURCE, copy(1));
        assertThat(instances(3)).singleElement().matches(each -> !MirrorIds.isCopy(each));

        trio.time.advance(Duration.ofSeconds(20));
        assertThat(instances(3)).singleElement().matches(MirrorIds::isCopy);
    }

    @Test
    void withdrawingACopyRemovesItFromOrphansButLeavesTheOriginalAtItsAddress() {
        Instance original = CoreFixture.instance("10.0.0.1", 1);
        ClientData data = ClientData.EMPTY.with(ORDERS, InstanceBytes.of(original, ORDERS));
        Trio.Node first = trio.node(1);
        first.loop.post(() -> first.distro.publish(new ClientId("c1"), ClientKind.CONNECTION, data, List.of(ORDERS)));
        publish(1, SOURCE, copy(1), copy(2));
        publish(2, SOURCE, copy(1), copy(2));
        cutOff(1);

        publish(2, SOURCE);

        assertThat(ports(3)).containsExactly(1);
    }

    @Test
    void importsOfARestartedMemberStayUntilSuperseded() {
        publish(1, SOURCE, copy(1), copy(2));
        publish(1, "b2", copy(3));
        publish(2, SOURCE, copy(1));
        trio.restart(1);
        trio.time.advance(DOWN);
        assertThat(ports(1)).containsExactly(1, 2, 3);

        dropOrphans(1, 2, 3);

        for (int member = 1; member <= 3; member++) {
            assertThat(ports(member)).containsExactly(1, 3);
        }
    }

    @Test
    void droppedAndTrimmedImportsReturnWithTheirMember() {
        publish(1, SOURCE, copy(1));
        publish(1, "b2", copy(2), copy(3));
        publish(2, "b2", copy(2));
        cutOff(1);
        dropOrphans(2, 3);
        publish(2, "b2");
        assertThat(ports(2)).containsExactly(3);

        trio.cutOff.clear();
        trio.time.advance(DOWN);

        assertThat(ports(2)).containsExactly(1, 2, 3);
    }

    @Test
    void onlyAMinorityDoubtsTheRecordsOfTheOthers() {
        publish(1, SOURCE, copy(1));
        publish(2, SOURCE, copy(2));

        cutOff(1);

        assertThat(operator(1).orphansOfMinority().toCompletableFuture().join())
                .containsExactly(MirrorIds.ofImports(trio.node(2).id, 1, 1, SOURCE));
        assertThat(operator(2).orphansOfMinority().toCompletableFuture().join()).isEmpty();
    }

    @Test
    void aSourceWithoutCopiesKeepsNoRecordAndCanHaveCopiesAgain() {
        publish(1, SOURCE, copy(1));
        publish(1, SOURCE);

        assertThat(trio.node(2).distro.status().records()).isZero();

        publish(1, SOURCE, copy(2));
        assertThat(ports(2)).containsExactly(2);
    }

    private void cutOff(int member) {
        trio.cutOff.add(trio.node(member).id);
        trio.time.advance(DOWN);
    }

    private void dropOrphans(int... members) {
        for (int member : members) {
            operator(member).dropOrphans(Set.of(SOURCE)).toCompletableFuture().join();
        }
        trio.time.advance(DOWN);
    }

    private ImportOperator.Imported publish(int member, String source, Instance... copies) {
        var result = operator(member).publish(source, ORDERS, List.of(copies));
        trio.time.advance(Duration.ofMillis(100));
        return result.toCompletableFuture().join();
    }

    private ImportOperator operator(int member) {
        return trio.node(member).core.operators().imports();
    }

    private List<Instance> instances(int member) {
        return trio.node(member).local.services().viewOrAbsent(ORDERS).instances();
    }

    private List<Integer> ports(int member) {
        return instances(member).stream().map(Instance::port).sorted().toList();
    }

    private static Instance copy(int port) {
        Instance original = CoreFixture.instance("10.0.0.1", port);
        return original.withId(MirrorIds.ofCopy(original, ORDERS));
    }
}
