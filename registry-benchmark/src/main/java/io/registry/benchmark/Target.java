package io.registry.benchmark;

import java.time.Duration;
import java.util.function.Consumer;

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

    /** Names this server and the step in any failure of the work. */
    void step(String step, Work work) throws InterruptedException {
        try {
            work.run();
        } catch (BenchmarkException e) {
            throw new BenchmarkException(server.name() + ", " + step + ": " + e.getMessage(), e);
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

    void report(String row, double value) {
        table.add(row, server.name(), value);
    }

    void show(String message) {
        progress.accept(server.name() + ": " + message);
    }
}
