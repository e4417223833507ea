package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.fault.PersistentFaults.Kind;
import io.registry.server.fault.PersistentFaults.Step;
import io.registry.testing.Soak;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Writes to the persistent state through all members are linearizable under faults, and all members end with the same
 * state. Reads may be stale by design, so only the results of writes and the final state count. A seed fixes the faults
 * and each writer's choices, but not the timing.
 *
 * <p>The faults delay, freeze, kill, add and remove members, fill their disks, delete a log, bring back the disk of an
 * earlier cluster, revert disks to snapshots, and send texts of a megabyte.
 * A failure prints the history that no order explains. To cover another
 * kind of persistent data, add a constant to {@code Stored}.
 *
 * <p>{@code -Dtests.persistent.minutes} sets the length of the long run, and {@code -Dtests.persistent.seed} its seed.
 */
@Tag("raft")
class PersistentFaultIT {

    private static final int FAULTS_PER_SEED = 8;

    @Test
    void writesAreLinearizableWhenMembersHangOrDie() {
        run(1, List.of(new Step(Kind.HANG, true, 3), new Step(Kind.KILL, true, 0), new Step(Kind.KILL_ALL, false, 0)));
    }

    @Test
    @Tag("long")
    void writesAreLinearizableWithRevertedDisks() {
        run(1, List.of(new Step(Kind.REVERTED_DISK, true, 0)));
    }

    @Test
    @Tag("long")
    void writesAreLinearizableUnderEachOtherKindOfFault() {
        run(
                1,
                List.of(
                        new Step(Kind.DELAY, false, 4),
                        new Step(Kind.OLD_DISK, false, 3),
                        new Step(Kind.LOST_LOG, true, 0),
                        new Step(Kind.ADD, false, 0),
                        new Step(Kind.REMOVE, true, 1),
                        new Step(Kind.HANG, true, 3),
                        new Step(Kind.FULL_DISK, true, 4),
                        new Step(Kind.LARGE_TEXTS, false, 2),
                        new Step(Kind.KILL, true, 0),
                        new Step(Kind.KILL_ALL, false, 0)));
    }

    @Test
    @Tag("long")
    void writesAreLinearizableUnderRandomFaults() {
        long seed = Soak.seed("tests.persistent.seed");
        IntPredicate goesOn = Soak.rounds(1, Soak.minutes("tests.persistent.minutes", 0, 20));
        for (int round = 0; goesOn.test(round); round++) {
            run(seed + round, steps(new Random(seed + round)));
        }
    }

    /** Keeps the cluster between three and five members. */
    private static List<Step> steps(Random random) {
        List<Kind> kinds = List.of(Kind.values());
        List<Step> steps = new ArrayList<>();
        int members = 3;
        while (steps.size() < FAULTS_PER_SEED) {
            Kind kind = kinds.get(random.nextInt(kinds.size()));
            int after = members + (kind == Kind.ADD ? 1 : kind == Kind.REMOVE ? -1 : 0);
            if (after >= 3 && after <= 5) {
                members = after;
                steps.add(new Step(kind, random.nextBoolean(), 1 + random.nextInt(12)));
            }
        }
        return steps;
    }

    private static void run(long seed, List<Step> steps) {
        System.out.println("tests.persistent.seed=" + seed);
        try (PersistentFaults faults = new PersistentFaults(seed)) {
            List<String> violations = faults.run(steps);

            assertThat(violations)
                    .withFailMessage(() -> "tests.persistent.seed=" + seed + "\n" + String.join("\n", violations))
                    .isEmpty();
        }
    }
}
