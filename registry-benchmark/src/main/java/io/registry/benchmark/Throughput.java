package io.registry.benchmark;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Measures one kind of call in one round. */
record Throughput(Target target, Clients clients, WarmUp warmUp, boolean measured) {

    void measure(String row, int count, IntFunction<CompletableFuture<?>> call) throws InterruptedException {
        measure(row, count, call, () -> {});
    }

    /** @param effect waits until the calls have taken effect, so that the CPU time includes deferred work */
    void measure(String row, int count, IntFunction<CompletableFuture<?>> call, Target.Work effect)
            throws InterruptedException {
        double compilersBefore = target.processes().compilerSeconds();
        Target.Cost calls = target.measure(() -> clients.run(count, Clients.IN_FLIGHT, call));
        Target.Cost deferred = target.measure(effect);
        double compilers = target.processes().compilerSeconds() - compilersBefore;
        double cpu = Math.max(0, calls.cpuSeconds() + deferred.cpuSeconds() - compilers);
        if (measured) {
            target.report(row + ": CPU per call (us)", cpu * 1e6 / count);
            target.report(row + ": calls/s", count / calls.seconds());
        } else if (Double.isNaN(cpu)) {
            warmUp.add(row, calls.seconds(), 0);
        } else {
            warmUp.add(row, cpu, compilers);
        }
    }
}
