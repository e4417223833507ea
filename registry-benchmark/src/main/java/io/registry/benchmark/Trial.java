package io.registry.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** One server's part in a scenario of short rounds. Taking turns spreads the machine's noise over all servers. */
interface Trial {

    void prepare() throws InterruptedException;

    /** @param measured false during the warm-up */
    void round(boolean measured) throws InterruptedException;

    /** Reports what was not reported round by round. */
    default void finish() {}

    /** Removes what was created, even after a failure. */
    void cleanUp() throws InterruptedException;

    static void inTurns(String name, List<Target> targets, Function<Target, Trial> create, int warmUps, int rounds)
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
            for (int round = -warmUps; round < rounds; round++) {
                boolean measured = round >= 0;
                for (int turn = 0; turn < targets.size(); turn++) {
                    // Each round begins with another server.
                    int i = Math.floorMod(round + turn, targets.size());
                    if (rounds <= 10 || round % 10 == 0) {
                        String number = measured
                                ? "round " + (round + 1) + " of " + rounds
                                : "warm-up " + (round + warmUps + 1) + " of " + warmUps;
                        targets.get(i).show(name + ", " + number);
                    }
                    targets.get(i).step(name, () -> trials.get(i).round(measured));
                }
            }
            trials.forEach(Trial::finish);
        } finally {
            for (int i = 0; i < trials.size(); i++) {
                cleanUp(targets.get(i), trials.get(i));
            }
        }
    }

    /** A failure here becomes a note, so that it neither hides an earlier one nor spares the other servers. */
    private static void cleanUp(Target target, Trial trial) throws InterruptedException {
        try {
            trial.cleanUp();
        } catch (BenchmarkException e) {
            String note = "what is named " + target.prefix() + "* may remain, since " + e.getMessage();
            target.show(note);
            target.table().note(target.server().name(), note);
        }
    }
}
