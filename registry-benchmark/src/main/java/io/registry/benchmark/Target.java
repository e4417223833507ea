package io.registry.benchmark;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A server under test, with all that a scenario needs to call it and to report on it.
 *
 * @param prefix begins the name of every service and configuration entry; no other run or column has it
 */
record Target(
        Server server,
        ServerProcesses processes,
        String prefix,
        Network network,
        Duration timeout,
        Table table,
        Consumer<String> progress) {

    private static final Duration QUIET_WITHIN = Duration.ofSeconds(5);
    private static final int QUIET_MILLIS = 200;
    private static final double QUIET_CPU_SECONDS = 0.04;

    /** Longer than the pauses in a server's deferred work, such as the push delay of Nacos. */
    private static final int LONG_QUIET_MILLIS = 1000;

    /** For each member. The health checks of 15,000 idle connections take nearly as much. */
    private static final double CALM_CORES = 0.3;

    private static final int POLL_MILLIS = 20;

    /** The time and the server's CPU time that something took. */
    record Cost(double seconds, double cpuSeconds) {}

    interface Work {
        void run() throws InterruptedException;
    }

    Cost measure(Work work) throws InterruptedException {
        double cpuBefore = processes.cpuSeconds();
        long start = System.nanoTime();
        work.run();
        return new Cost((System.nanoTime() - start) / 1e9, processes.cpuSeconds() - cpuBefore);
    }

    /** Returns whether the work has succeeded. A failure goes into the table, with the names of this server and the step. */
    boolean step(String step, Work work) throws InterruptedException {
        table.enter(step);
        try {
            work.run();
            return true;
        } catch (BenchmarkException e) {
            show(step + " failed: " + e.getMessage());
            table.fail(server.name(), e);
            return false;
        }
    }

    /**
     * A failure here becomes a note, so that it neither hides an earlier one nor spares the other servers.
     *
     * @param names the beginning of the names that the work removes
     */
    void cleanUp(String names, Work work) throws InterruptedException {
        try {
            work.run();
        } catch (BenchmarkException e) {
            String note = "what is named " + names + "* may remain, since " + e.getMessage();
            show(note);
            table.note(server.name(), note);
        }
    }

    /** Gives the server a few seconds for deferred work, which would otherwise disturb the next measurement. */
    void letSettle() throws InterruptedException {
        long deadline = System.nanoTime() + QUIET_WITHIN.toNanos();
        Cost cost;
        do {
            cost = measure(() -> Thread.sleep(QUIET_MILLIS));
        } while (cost.cpuSeconds() > QUIET_CPU_SECONDS && System.nanoTime() - deadline < 0);
    }

    /** Waits until the server has dealt with the end of an estate, since the next server may share its cores. */
    void letRecover() throws InterruptedException {
        awaitQuiet(
                QUIET_CPU_SECONDS * 1000 / QUIET_MILLIS, "an estate had ended, which may have burdened later figures");
    }

    /** Waits until the members have worked off what a load has left. */
    void awaitCalm() throws InterruptedException {
        awaitQuiet(
                CALM_CORES * processes.each().size(), "every list was right, so its idle CPU may include other work");
    }

    private void awaitQuiet(double cores, String after) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        double quiet = cores * LONG_QUIET_MILLIS / 1000;
        while (measure(() -> Thread.sleep(LONG_QUIET_MILLIS)).cpuSeconds() > quiet) {
            if (System.nanoTime() - deadline >= 0) {
                noteLate("still busy", after);
                return;
            }
        }
    }

    /** Waits until no more pushes arrive, and returns the server's CPU time up to the last of them. */
    double cpuSecondsUntilLastPush(LongSupplier pushes) throws InterruptedException {
        double cpuBefore = processes.cpuSeconds();
        double cpuAtLast = cpuBefore;
        long start = System.nanoTime();
        long seen = pushes.getAsLong();
        // Counts polls rather than time, so that a pause of this process does not pass for silence.
        int silentPolls = 0;
        while (silentPolls++ < LONG_QUIET_MILLIS / POLL_MILLIS) {
            Thread.sleep(POLL_MILLIS);
            long count = pushes.getAsLong();
            if (count != seen) {
                seen = count;
                silentPolls = 0;
                cpuAtLast = processes.cpuSeconds();
                if (System.nanoTime() - start > timeout.toNanos()) {
                    noteLate("still pushing", "every list was right; later pushes are not counted");
                    break;
                }
            }
        }
        return cpuAtLast - cpuBefore;
    }

    private void noteLate(String state, String after) {
        table.note(server.name(), state + " " + timeout.toSeconds() + " s after " + after);
    }

    void report(String row, double value) {
        table.add(row, server.name(), value);
    }

    void show(String message) {
        progress.accept(server.name() + ": " + message);
    }
}
