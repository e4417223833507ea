package io.registry.distro.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.DistroPorts;
import io.registry.distro.DistroProtocol;
import io.registry.distro.message.DistroMessage.Resync;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.sim.Crowd.Shape;
import io.registry.distro.testkit.Parts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that has paused gets what has changed, and serves nothing before it has that. */
@Tag("simulation")
@Tag("slow")
class ReloadTest {

    /** Requests carry no checksums, as when one of the two members is older than 1.6.0. */
    private static final Protocols WITHOUT_CHECKSUMS = (self, incarnation, config, ports, listener) ->
            new DistroProtocol<>(self, incarnation, config, withoutChecksums(ports), listener);

    @ParameterizedTest
    @EnumSource
    void aPauseWithoutAChangeReloadsNoRecord(Shape shape) {
        Crowd crowd = registered(shape, Protocols.REAL);
        Scenario story = crowd.story();

        for (List<String> paused : List.of(List.of("c"), Crowd.MEMBERS)) {
            long before = crowd.sentBytes();
            paused.forEach(member -> story.freezes(member, 3));
            story.after(3);
            paused.forEach(story::untilReady);
            story.after(5);

            assertThat(crowd.sentBytes() - before).isBetween(1L, paused.size() * 20_000L);
            assertThat(story.settles()).isZero();
        }
    }

    /** After 3 s the changes are still queued for the member. After 8 s it has counted as down, so they are not. */
    @ParameterizedTest
    @CsvSource({"MANY_SMALL, 3", "MANY_SMALL, 8", "FEW_LARGE, 3", "FEW_LARGE, 8"})
    void aSlowMemberGetsOnlyTheChangesAndAllOfThemBeforeItServes(Shape shape, int seconds) {
        Crowd crowd = registered(shape, Protocols.REAL);
        long sentBefore = crowd.sentBytes();
        long neededBefore = crowd.neededBytes();

        pauseUnderChanges(crowd, seconds);

        // A small record travels with all its three instances, and a changed bucket names its other records.
        assertThat(crowd.sentBytes() - sentBefore).isLessThan(3 * (crowd.neededBytes() - neededBefore) + 100_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"MANY_SMALL", "FEW_LARGE"})
    void aReloadWithoutChecksumsIsCompleteToo(Shape shape) {
        pauseUnderChanges(registered(shape, WITHOUT_CHECKSUMS), 8);
    }

    @Test
    void aMemberWaitsForTheLastChunkOfARecordThatItHoldsAnOldVersionOf() {
        Scenario story = new Crowd(Shape.FEW_LARGE, 0).story();
        story.connect("x", "a", "orders").after(1).freezes("c", 10).after(7);
        for (int i = 0; i < 500; i++) {
            story.put("x", "s" + i, "-".repeat(1_000));
        }
        story.world().network().speed(new NodeId("c"), 100_000);

        story.after(3).untilReady("c");

        assertThat(story.contents("c")).isEqualTo(story.contents("a"));
    }

    /** The reply to the first request waits for the member through the second pause. */
    @ParameterizedTest
    @ValueSource(ints = {3, 8})
    void aReplyFromBeforeASecondPauseDoesNotEndTheReload(int seconds) {
        Scenario story = registered(Shape.MANY_SMALL, Protocols.REAL).story();
        story.freezes("c", 3).after(3);
        story.world().network().clog(new NodeId("a"), new NodeId("c"), 200);
        story.afterMillis(150).freezes("c", seconds).after(1);
        story.world().network().clog(new NodeId("c"), new NodeId("a"), seconds * 1000L - 500);
        story.connect("late", "a", "orders");

        story.after(seconds - 1).untilReady("c");

        assertThat(story.shows("c", "late")).isTrue();
    }

    private static void pauseUnderChanges(Crowd crowd, int seconds) {
        Scenario story = crowd.story();
        story.world().network().speed(new NodeId("c"), 300_000);
        crowd.keepChanging(20);

        story.freezes("c", seconds).after(seconds);
        List<DistroRecord<Parts>> missed = story.life("a").records();
        story.untilReady("c");

        assertThat(missed).isNotEmpty().allSatisfy(record -> {
            DistroRecord<Parts> held = story.life("c").protocol().known(record.client());
            assertThat(held != null && !record.version().isAfter(held.version()))
                    .as("c has %s", record.client())
                    .isTrue();
        });
        story.after(5);
        crowd.stopChanging();
        story.settles();
        assertThat(story.count(Anomalies.Kind.CONNECTION_GAPS)).isZero();
    }

    private static Crowd registered(Shape shape, Protocols protocols) {
        Crowd crowd = new Crowd(shape, 0, protocols);
        crowd.arriveWithin(2);
        crowd.story().after(15).settles();
        return crowd;
    }

    private static DistroPorts<String, Parts> withoutChecksums(DistroPorts<String, Parts> ports) {
        return new DistroPorts<>(
                ports.data(),
                (peer, message) -> ports.transport()
                        .send(
                                peer,
                                message instanceof Resync<String, Parts> asked
                                        ? new Resync<>(
                                                asked.sender(), asked.incarnation(), asked.buckets(), asked.orphans())
                                        : message),
                ports.clock(),
                ports.timer(),
                ports.jitter(),
                ports.liveness());
    }
}
