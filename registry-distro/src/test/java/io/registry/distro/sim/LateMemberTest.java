package io.registry.distro.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.sim.engine.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A member fails, a service moves to another address, and the member returns with its outdated snapshot. Each seed draws
 * the members' clocks, the order of their starts, and how late their links come.
 */
@NullMarked
@Tag("simulation")
@Tag("slow")
class LateMemberTest {

    private static final List<String> MEMBERS = List.of("a", "b", "c");

    /** Enough for a digest in each direction, and for a load through another member. */
    private static final int MEETING_SECONDS = 3;

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void savedInstancesGiveWayToMembersThatKeptRunning(long seed) {
        Chance chance = new Chance(seed);
        Scenario story = Scenario.of(3);
        MEMBERS.forEach(member -> story.jumps(member, chance.between(-600, 600)));
        moveWhileAway(story, chance.between(65, 180));

        story.cutsOff("c").restartWarm("c").after(chance.between(0, 180)).heal().untilReady("c");
        story.neverWithout("stays", MEETING_SECONDS);

        assertThat(story.shownEverywhere()).containsExactly("new", "stays");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void afterAnOutageAllListWhatWasSavedLastInAnyOrderOfStarts(long seed) {
        Chance chance = new Chance(seed);
        Scenario story = Scenario.of(3);
        // A clock that is ahead by more than the member was away makes its snapshot seem as recent as the others.
        story.jumps("c", chance.between(-600, 0));
        story.jumps("a", chance.between(0, 600)).jumps("b", chance.between(-600, 600));
        moveWhileAway(story, chance.between(75, 180));
        story.crash("a").crash("b").dies("new").dies("stays").after(chance.between(1, 600));

        if (chance.odds(0.5)) {
            story.partition(chance.pick(List.of("a | b | c", "a b | c", "a c | b")));
        }
        List<String> waiting = new ArrayList<>(MEMBERS);
        while (!waiting.isEmpty()) {
            String next = chance.pick(waiting);
            waiting.remove(next);
            story.jumps(next, chance.between(-600, 600)).restartWarm(next);
            story.afterMillis(chance.odds(0.5) ? chance.between(0, 100) : chance.between(0, 7_000));
        }
        story.heal();
        MEMBERS.forEach(story::untilReady);

        assertThat(story.after(MEETING_SECONDS).shownEverywhere()).containsExactly("new", "stays");
        assertThat(story.after(75).shownEverywhere()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noClockMakesAnOlderSnapshotReplaceALaterOne(long seed) {
        Chance chance = new Chance(seed);
        Scenario story = Scenario.of(3).jumps("c", chance.between(10, 3_000));
        moveWhileAway(story, chance.between(75, 180));
        story.crash("a").crash("b").dies("new").dies("stays").after(10);

        MEMBERS.forEach(member -> story.restartWarm(member).afterMillis(chance.between(0, 7_000)));
        story.after(MEETING_SECONDS);

        assertThat(story.shown("a")).contains("new", "stays");
        assertThat(story.shown("b")).contains("new", "stays");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMemberThatWasCutOffDoesNotOverruleTheMajorityAlthoughItFailsLast(long seed) {
        Chance chance = new Chance(seed);
        Scenario story = Scenario.of(3).connect("old", "a", "orders").after(12);
        story.cutsOff("c").connect("new", "a", "orders").closes("old");
        int secondsApart = chance.between(12, 120);
        story.after(secondsApart).crash("a").crash("b").dies("new");
        story.after(chance.between(35, 600)).crash("c").heal().after(10);

        MEMBERS.forEach(member -> story.restartWarm(member).afterMillis(chance.between(0, 3_000)));
        MEMBERS.forEach(story::untilReady);
        story.after(MEETING_SECONDS);

        assertThat(story.shown("a")).contains("new");
        assertThat(story.shown("b")).contains("new");
        // A lease, the time to notice the cut, and the time between two snapshots.
        if (secondsApart > 60 + 6 + 10) {
            assertThat(story.shownEverywhere()).containsExactly("new");
        }
    }

    /** The old address is registered twice: with the member that fails, and with one that keeps running. */
    private static void moveWhileAway(Scenario story, int seconds) {
        story.connect("old", "a", "orders").connect("older", "c", "orders");
        story.connect("stays", "b", "stock").after(12).crash("c").dies("older");
        story.connect("new", "a", "orders").closes("old").after(seconds);
    }
}
