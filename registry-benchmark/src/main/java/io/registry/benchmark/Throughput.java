package io.registry.benchmark;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Measures one kind of call in one round. */
record Throughput(Target target, Clients clients, boolean measured) {

    void measure(String row, int count, IntFunction<CompletableFuture<?>> call) throws InterruptedException {
        measure(row, count, call, () -> {});
    }

    /** @param effect waits until the calls have taken effect, so that the CPU time includes deferred work */
    void measure(String row, int count, IntFunction<CompletableFuture<?>> call, Target.Work effect)
            throws InterruptedException {
        Target.Cost calls = target.measure(() -> clients.run(count, Clients.IN_FLIGHT, call));
        Target.Cost deferred = target.measure(effect);
        if (measured) {
            target.report(row + ": CPU per call (us)", (calls.cpuSeconds() + deferred.cpuSeconds()) * 1e6 / count);
            target.report(row + ": calls/s", count / calls.seconds());
        }
    }
}
