package io.registry.distro.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.DistroPorts;
import io.registry.distro.DistroProtocol;
import io.registry.distro.DistroStatus;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroTransport;
import io.registry.distro.sim.Crowd.Shape;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimNetwork;
import io.registry.distro.testkit.Parts;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients register faster than the members can take it from each other, and then go on changing at an ordinary rate. The
 * members stay slow to the end. {@code -Dsim.first} and {@code -Dsim.count} choose the seeds.
 */
@Tag("simulation")
@Tag("slow")
class OverloadTest {

    private static final long FIRST = Long.getLong("sim.first", 0);
    private static final long COUNT = Long.getLong("sim.count", 1);

    private static final int ARRIVAL_SECONDS = 5;
    private static final int CHANGES_PER_SECOND = 10;

    /** One message of a repair on the slowest link of these stories, and the next message. */
    private static final int PROMPT_MILLIS = 3_000;

    /** What is slow. */
    private enum Bottleneck {
        ALL_LINKS,
        ALL_MEMBERS,
        ONE_MEMBER
    }

    static Stream<Arguments> stories() {
        return Stream.of(Shape.values())
                .flatMap(shape -> Stream.of(Bottleneck.values())
                        .flatMap(slow -> LongStream.range(FIRST, FIRST + COUNT)
                                .mapToObj(seed -> Arguments.of(shape, slow, seed))));
    }

    @ParameterizedTest
    @MethodSource("stories")
    void slowMembersGetEachChangeAboutOnceAndRecover(Shape shape, Bottleneck slow, long seed) {
        Crowd crowd = new Crowd(shape, seed);
        Scenario story = crowd.story();
        Chance chance = story.world().chance().of("overload " + shape + slow);
        int neededSeconds = chance.between(15, 45);
        slowDown(crowd, slow, neededSeconds);

        crowd.arriveWithin(ARRIVAL_SECONDS);
        story.after(ARRIVAL_SECONDS);
        crowd.keepChanging(CHANGES_PER_SECOND);
        for (int second = 0; second < 2 * neededSeconds; second++) {
            story.after(1);
            assertThat(peers(story)).allMatch(peer -> peer.member().up(), "up");
        }

        assertThat(millisUntilShown(story, "late")).isLessThan(PROMPT_MILLIS);
        crowd.stopChanging();
        assertThat(story.settles()).isLessThanOrEqualTo(5);
        assertThat(crowd.sentBytes()).isLessThan(crowd.neededBytes() * 3 / 2);
        assertThat(story.count(Anomalies.Kind.QUARANTINED)).isZero();
        assertThat(story.count(Anomalies.Kind.BEAT_GAPS) + story.count(Anomalies.Kind.CONNECTION_GAPS))
                .isZero();
    }

    /** Heartbeat clients would change their owners after the partition, and those changes would be waiting before it. */
    @ParameterizedTest
    @CsvSource({"MANY_SMALL, 10", "FEW_LARGE, 10", "FEW_LARGE, 60"})
    void aNewChangeOvertakesALongRepair(Shape shape, int changesPerSecond) {
        Crowd crowd = new Crowd(shape, FIRST);
        Scenario story = crowd.story();
        SimNetwork network = story.world().network();
        network.cut(new NodeId("c"), new NodeId("a"));
        network.cut(new NodeId("a"), new NodeId("c"));
        story.after(10);
        crowd.arriveWithin(ARRIVAL_SECONDS);
        story.after(3 * ARRIVAL_SECONDS).heal();
        slowDown(crowd, Bottleneck.ALL_LINKS, 40);
        crowd.keepChanging(changesPerSecond);

        for (int round = 0; round < 5; round++) {
            assertThat(millisUntilShown(story.after(3), "late" + round)).isLessThan(PROMPT_MILLIS);
        }

        crowd.stopChanging();
        assertThat(story.settles()).as("seconds that the repair still took").isGreaterThan(5);
    }

    @ParameterizedTest
    @EnumSource
    void aSlowMemberLoadsEachRecordAboutOnceBeforeItServes(Shape shape) {
        Crowd crowd = new Crowd(shape, FIRST);
        Scenario story = crowd.story();
        story.removed("c").after(5);
        crowd.arriveWithin(ARRIVAL_SECONDS);
        story.after(3 * ARRIVAL_SECONDS);
        long sentBefore = crowd.sentBytes();
        long neededBefore = crowd.neededBytes();
        int records = story.life("a").records().size();

        NodeId joining = story.world().addMember().id();
        story.world().network().speed(joining, crowd.bytes() / 20);
        crowd.keepChanging(CHANGES_PER_SECOND);
        story.untilReady(joining.value());

        assertThat(story.life(joining.value()).records()).hasSize(records);
        long loadedBytes = crowd.sentBytes() - sentBefore - (crowd.neededBytes() - neededBefore);
        assertThat(loadedBytes).isLessThan(crowd.bytes() * 5L / 4);
    }

    @Test
    void aRecordArrivesAlthoughItsChunksTakeMinutes() {
        Scenario story = new Crowd(Shape.FEW_LARGE, FIRST).story();
        story.world().network().speed(new NodeId("c"), 30_000);
        Parts large = Parts.EMPTY;
        for (int i = 0; i < 3_000; i++) {
            large = large.with("s" + i, "-".repeat(1_000));
        }
        ClientId client = new ClientId("large");

        story.life("a")
                .protocol()
                .publish(client, ClientKind.CONNECTION, large, large.values().keySet());
        story.after(150);

        assertThat(story.life("c").protocol().record(client)).isNotNull();
        assertThat(story.count(Anomalies.Kind.PARTS_SENT)).isEqualTo(2L * large.size());
    }

    /** Such figures would raise a problem on a server. */
    @ParameterizedTest
    @EnumSource
    void membersThatKeepUpReportNeitherLagNorLastingDifferences(Shape shape) {
        Crowd crowd = new Crowd(shape, FIRST);
        slowDown(crowd, Bottleneck.ALL_MEMBERS, 3);
        crowd.arriveWithin(ARRIVAL_SECONDS);
        crowd.story().after(1);
        crowd.keepChanging(30 * CHANGES_PER_SECOND);

        for (int second = 0; second < 40; second++) {
            assertThat(peers(crowd.story().after(1)))
                    .allMatch(peer -> peer.lagMillis() < 5_000 && peer.differingMillis() < 10_000);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theLagShowsHowFarASlowMemberIsBehind(Shape shape) {
        Crowd crowd = new Crowd(shape, FIRST);
        slowDown(crowd, Bottleneck.ALL_LINKS, 40);

        crowd.arriveWithin(ARRIVAL_SECONDS);
        crowd.story().after(20);

        assertThat(peers(crowd.story())).allMatch(peer -> peer.lagMillis() > 14_000 && peer.unansweredMillis() < 5_000);
    }

    /** A backlog on the members' loops is such a delay. Smaller messages would not shorten it, but only carry less. */
    @ParameterizedTest
    @EnumSource(names = {"MANY_SMALL", "FEW_LARGE"})
    void aDelayThatDoesNotDependOnSizeDoesNotKeepMessagesSmall(Shape shape) {
        Protocols late = (self, incarnation, config, ports, listener) -> {
            DistroTransport<String, Parts> delayed = (peer, message) -> {
                var unused = ports.timer()
                        .after(Duration.ofMillis(700), () -> ports.transport().send(peer, message));
            };
            return new DistroProtocol<>(
                    self,
                    incarnation,
                    config,
                    new DistroPorts<>(
                            ports.data(), delayed, ports.clock(), ports.timer(), ports.jitter(), ports.liveness()),
                    listener);
        };
        Crowd crowd = new Crowd(shape, FIRST, late);
        crowd.story().after(10);

        crowd.arriveWithin(ARRIVAL_SECONDS);
        crowd.story().after(ARRIVAL_SECONDS);

        assertThat(crowd.story().settles()).isLessThan(18);
    }

    /** Sets the speed at which the crowd's registrations take so long. */
    private static void slowDown(Crowd crowd, Bottleneck slow, int seconds) {
        SimWorld world = crowd.story().world();
        int ofOneLink = crowd.bytes() / Crowd.MEMBERS.size() / seconds;
        for (NodeId to : world.members()) {
            if (slow == Bottleneck.ALL_LINKS) {
                world.members().forEach(from -> world.network().speed(from, to, ofOneLink));
            } else if (slow == Bottleneck.ALL_MEMBERS || to.value().equals("c")) {
                world.network().speed(to, 2 * ofOneLink);
            }
        }
    }

    /** Registers a new client at a, and returns how long c lacks it. */
    private static int millisUntilShown(Scenario story, String client) {
        story.connect(client, "a", "orders");
        int millis = 0;
        for (; millis < 60_000 && !story.shows("c", client); millis += 10) {
            story.afterMillis(10);
        }
        return millis;
    }

    private static List<DistroStatus.Peer> peers(Scenario story) {
        return Crowd.MEMBERS.stream()
                .flatMap(member -> story.life(member).protocol().status().peers().stream())
                .toList();
    }
}
