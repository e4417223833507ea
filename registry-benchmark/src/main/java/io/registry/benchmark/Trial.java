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
    default void finish() {}

    /** Removes what was created, even after a failure. */
    void cleanUp() throws InterruptedException;

    static void inTurns(String name, List<Target> targets, Function<Target, Trial> create, Options options, int rounds)
            throws InterruptedException {
        List<Trial> trials = new ArrayList<>();
        try {
            for (Target target : targets) {
                target.show(name);
                Trial trial = create.apply(target);
                trials.add(trial);
                target.step(name, trial::prepare);
                target.letSettle();
            }
            if (options.warmUp > 0) {
                warmUp(name, targets, trials, options);
            }
            for (int round = 0; round < rounds; round++) {
                for (int turn = 0; turn < targets.size(); turn++) {
                    // Each round begins with another server.
                    int i = Math.floorMod(round + turn, targets.size());
                    if (rounds <= 10 || round % 10 == 0) {
                        targets.get(i).show(name + ", round " + (round + 1) + " of " + rounds);
                    }
                    targets.get(i).step(name, () -> trials.get(i).round(true));
                }
            }
            trials.forEach(Trial::finish);
        } finally {
            for (int i = 0; i < trials.size(); i++) {
                targets.get(i).cleanUp(targets.get(i).prefix(), trials.get(i)::cleanUp);
            }
        }
    }

    /** Also takes turns, so that a server's compilers catch up while the others are called. */
    private static void warmUp(String name, List<Target> targets, List<Trial> trials, Options options)
            throws InterruptedException {
        long[] spentNanos = new long[targets.size()];
        List<Trial> cold = new ArrayList<>(trials);
        for (int round = 1; !cold.isEmpty(); round++) {
            for (Trial trial : List.copyOf(cold)) {
                int i = trials.indexOf(trial);
                Target target = targets.get(i);
                target.show(name + ", warm-up " + round);
                long start = System.nanoTime();
                target.step(name, () -> trial.round(false));
                spentNanos[i] += System.nanoTime() - start;
                List<String> unsettled = trial.unsettled();
                boolean late = spentNanos[i] >= TimeUnit.SECONDS.toNanos(options.warmUpSeconds);
                if (round >= options.warmUp && (unsettled.isEmpty() || late)) {
                    cold.remove(trial);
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
