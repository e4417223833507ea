package io.registry.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** One server's part in a scenario of short rounds. Taking turns spreads the machine's noise over all servers. */
interface Trial {

    void prepare() throws InterruptedException;

    /** @param measured false during the warm-up */
    void round(boolean measured) throws InterruptedException;

    /** Returns the calls whose cost may still fall, to judge by the warm-up so far. */
    default List<String> unsettled() {
        return List.of();
    }

    /** Reports what was not reported round by round. */
    default void finish() throws InterruptedException {}

    /** Removes what was created, even after a failure. */
    void cleanUp() throws InterruptedException;

    /** A server that fails takes no further turn, and the others go on. */
    static void inTurns(String name, List<Target> targets, Function<Target, Trial> create, Options options, int rounds)
            throws InterruptedException {
        List<Participant> all = new ArrayList<>();
        try {
            for (Target target : targets) {
                target.show(name);
                Participant participant = new Participant(name, target, create.apply(target));
                all.add(participant);
                participant.take(participant.trial::prepare);
                target.letSettle();
            }
            if (options.warmUp > 0) {
                warmUp(name, all, options);
            }
            for (int round = 0; round < rounds; round++) {
                for (int turn = 0; turn < all.size(); turn++) {
                    // Each round begins with another server.
                    Participant participant = all.get(Math.floorMod(round + turn, all.size()));
                    if (!participant.hasLeft() && (rounds <= 10 || round % 10 == 0)) {
                        participant.target.show(name + ", round " + (round + 1) + " of " + rounds);
                    }
                    participant.take(() -> participant.trial.round(true));
                }
            }
            for (Participant participant : all) {
                participant.take(participant.trial::finish);
            }
        } finally {
            for (Participant participant : all) {
                participant.leave();
            }
        }
    }

    /** Also takes turns, so that a server's compilers catch up while the others are called. */
    private static void warmUp(String name, List<Participant> all, Options options) throws InterruptedException {
        long[] spentNanos = new long[all.size()];
        List<Participant> cold = new ArrayList<>(all);
        cold.removeIf(Participant::hasLeft);
        for (int round = 1; !cold.isEmpty(); round++) {
            for (Participant participant : List.copyOf(cold)) {
                int i = all.indexOf(participant);
                Trial trial = participant.trial;
                Target target = participant.target;
                target.show(name + ", warm-up " + round);
                long start = System.nanoTime();
                participant.take(() -> trial.round(false));
                spentNanos[i] += System.nanoTime() - start;
                List<String> unsettled = trial.unsettled();
                boolean late = spentNanos[i] >= TimeUnit.SECONDS.toNanos(options.warmUpSeconds);
                if (participant.hasLeft()) {
                    cold.remove(participant);
                } else if (round >= options.warmUp && (unsettled.isEmpty() || late)) {
                    cold.remove(participant);
                    if (!unsettled.isEmpty()) {
                        target.table()
                                .note(
                                        target.server().name(),
                                        "the warm-up ran out of time in round " + round + ", so these may get cheaper: "
                                                + String.join("; ", unsettled));
                    }
                }
            }
        }
    }
}
