package io.registry.benchmark;

import io.registry.benchmark.ConfigRequests.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Takes one server through the cold start and the redeployments of Dubbo's applications. */
final class DubboRun {

    private static final double MB = 1e6;

    private final Target target;
    private final Options options;
    private final DubboShape shape;
    private final Clients clients;
    private final DubboCalls calls = new DubboCalls();
    private List<DubboProcess> running = List.of();
    private List<Entry> written = List.of();

    private DubboRun(Target target, Options options, Clients clients) {
        this.target = target;
        this.options = options;
        this.shape = options.dubboShape(target.prefix().replace("-", ""));
        this.clients = clients;
    }

    static void measure(Target target, Options options) throws InterruptedException {
        Clients clients = new Clients(target, "naming");
        DubboRun run = new DubboRun(target, options, clients);
        try (clients) {
            target.step("dubbo", run::measure);
            run.calls.firstFailure().ifPresent(run::noteFailedCall);
        } finally {
            target.cleanUp(run.shape.prefix(), run::removeEntries);
        }
        target.letRecover();
    }

    private void measure() throws InterruptedException {
        for (int generation = 0; generation <= options.redeployments; generation++) {
            DubboChecks checks = deploy(generation);
            if (generation == options.redeployments) {
                // Before the queries of the check, since a server may cache its responses.
                LiveHeap.measure(target).report(target, "Dubbo at the end");
            }
            checks.untilServed(target);
        }
        // A server that protects against mass loss would retain the instances of processes that just vanish.
        forAll(i -> running.get(i).deregister());
    }

    /** It may be the cause of a wrong result. The progress shows it too, since a run without figures has no table. */
    private void noteFailedCall(String failure) {
        String note = "the first failed call: " + failure;
        target.show(note);
        target.table().note(target.server().name(), note);
    }

    /** Starts every process, and stops the one that it replaces as soon as it has started. */
    private DubboChecks deploy(int generation) throws InterruptedException {
        String name = generation == 0 ? "Dubbo's cold start" : "Dubbo's redeployment";
        List<DubboProcess> old = running;
        running = IntStream.range(0, shape.processes())
                .mapToObj(number -> new DubboProcess(shape, number, generation, clients, calls))
                .toList();
        DubboChecks checks = new DubboChecks(shape, running);
        written = checks.entries();
        target.letSettle();
        target.show(name + " of " + shape.processes() + " processes");

        ServerProcesses processes = target.processes();
        DubboCalls.Counts before = calls.counts();
        long sentBefore = clients.wire().toClients();
        long receivedBefore = clients.wire().fromClients();
        double dirtiedBefore = processes.dirtiedBytes();
        double diskBefore = processes.machineWrittenBytes();
        double compilersBefore = processes.compilerSeconds();
        Target.Cost cost = target.measure(() -> {
            forAll(i -> {
                CompletableFuture<?> started = running.get(i).start();
                return old.isEmpty()
                        ? started
                        : started.thenCompose(done -> old.get(i).stop());
            });
            checks.untilHeld(target, clients);
        });
        double trailingCpuSeconds =
                target.cpuSecondsUntilLastPush(() -> calls.counts().pushes());
        DubboCalls.Counts after = calls.counts();
        checks.untilHeld(target, clients);

        target.report(name + ": until every list is right (s)", cost.seconds());
        target.report(name + ": CPU (s)", cost.cpuSeconds() + trailingCpuSeconds);
        target.report(name + ": CPU of the JIT compilers (s)", processes.compilerSeconds() - compilersBefore);
        target.report(name + ": on the wire to clients (MB)", (clients.wire().toClients() - sentBefore) / MB);
        target.report(name + ": on the wire from clients (MB)", (clients.wire().fromClients() - receivedBefore) / MB);
        target.report(name + ": pages of files dirtied (MB)", (processes.dirtiedBytes() - dirtiedBefore) / MB);
        target.report(
                name + ": written to disk, whole machine (MB)", (processes.machineWrittenBytes() - diskBefore) / MB);
        target.report(name + ": pushes", (double) (after.pushes() - before.pushes()));
        target.report(name + ": calls", (double) (after.calls() - before.calls()));
        target.report(name + ": failed calls", (double) (after.failed() - before.failed()));
        target.report(name + ": calls over " + DubboCalls.LATE_SECONDS + " s", (double) (after.late() - before.late()));
        return checks;
    }

    private void forAll(IntFunction<CompletableFuture<?>> work) throws InterruptedException {
        clients.run(
                shape.processes(),
                options.dubboStarting,
                work,
                () -> calls.counts().calls());
    }

    /** Uses a new connection, since the scenario's may have failed. */
    private void removeEntries() throws InterruptedException {
        try (Clients own = new Clients(target, "config")) {
            Connection connection = own.connect(1).get(0);
            own.run(written.size(), Clients.IN_FLIGHT, i -> connection.call(ConfigRequests.remove(written.get(i))));
        }
    }
}
