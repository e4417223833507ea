package io.registry.benchmark;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Takes one server through the life of an estate: its cold start, a redeployment, and a time of rest. */
final class EstateRun {

    private static final double MB = 1e6;

    /** Starts the applications of a phase, and passes the number of each to the callback first. */
    private interface Starts {
        void run(IntConsumer onStart) throws InterruptedException;
    }

    private final Target target;
    private final Options options;
    private final Estate.Shape shape;
    private final Clients clients;
    private final Estate estate;
    private final Probes probes;

    private EstateRun(Target target, Options options, Estate estate, Estate.Shape shape, Clients clients) {
        this.target = target;
        this.options = options;
        this.shape = shape;
        this.clients = clients;
        this.estate = estate;
        this.probes = new Probes(estate, clients, shape.services());
    }

    /** Starts a smaller estate, so that both sides have compiled their code for connections and pushes. */
    static void warmUp(Target target, Options options) throws InterruptedException {
        Estate.Shape shape = options.warmUpShape(target.server());
        target.show("warm-up with " + shape.apps() + " applications");
        try (Clients clients = new Clients(target, "naming");
                Estate estate = new Estate(target.prefix() + "w", shape, clients)) {
            EstateRun run = new EstateRun(target, options, estate, shape, clients);
            boolean warm = target.step("warm-up", () -> {
                estate.spreadOver(options.processes, target);
                run.startAll(app -> {});
                run.untilAllAreRight();
                // A server that protects against mass loss would retain them far into the measured estate.
                clients.run(shape.apps(), options.starting, estate::deregister);
            });
            if (!warm) {
                target.table().note(target.server().name(), "the estate was measured without a complete warm-up");
            }
        }
        target.letRecover();
    }

    static void measure(Target target, Options options) throws InterruptedException {
        try (Clients clients = new Clients(target, "naming");
                Estate estate = new Estate(target.prefix() + "e", options.shape(target.server()), clients)) {
            EstateRun run = new EstateRun(target, options, estate, options.shape(target.server()), clients);
            target.step("estate", run::measure);
        }
        target.letRecover();
    }

    private void measure() throws InterruptedException {
        estate.spreadOver(options.processes, target);
        if (options.runs(Scenario.ESTATE)) {
            probes.prepare(
                    options.probes, clients.connect(target.server().members().size()));
            phase("Cold start", shape.apps(), options.startSeconds == 0 ? this::startAll : this::arrive);
            for (int i = 0; i < options.redeployments; i++) {
                phase("Redeployment", options.redeployed(), this::redeploy);
            }
        } else {
            target.show("starting " + shape.apps() + " applications");
            startAll(app -> {});
            untilAllAreRight();
        }
        if (options.runs(Scenario.MEMORY)) {
            rest();
        }
        // Last, since a server may cache its responses. This also covers the services without subscribers.
        List<Connection> onEachMember =
                clients.connect(target.server().members().size());
        Fingerprint[] expected = expected();
        clients.untilListed(onEachMember, expected.length, estate::name, service -> expected[service]);
    }

    private void phase(String name, int apps, Starts starts) throws InterruptedException {
        target.letSettle();
        target.show(name + " of " + apps + " applications");
        Latencies additions = new Latencies();
        Latencies removals = new Latencies();
        Traffic before = estate.traffic();
        double compilersBefore = target.processes().compilerSeconds();
        Target.Cost cost = target.measure(() -> {
            starts.run(number -> probes.onStart(number, apps, additions, removals));
            probes.swap();
            untilAllAreRight();
        });
        // Pushes that a server has put off are part of its cost, even if they change no list.
        double trailingCpuSeconds =
                target.cpuSecondsUntilLastPush(() -> estate.traffic().pushes());
        Traffic after = estate.traffic();
        untilAllAreRight();
        target.report(name + ": until every list is right (s)", cost.seconds());
        target.report(name + ": CPU (s)", cost.cpuSeconds() + trailingCpuSeconds);
        target.report(
                name + ": CPU of the JIT compilers (s)", target.processes().compilerSeconds() - compilersBefore);
        target.report(name + ": pushes", (double) (after.pushes() - before.pushes()));
        target.report(name + ": pushed, uncompressed (MB)", (after.pushedBytes() - before.pushedBytes()) / MB);
        target.report(name + ": on the wire to clients (MB)", (after.toClients() - before.toClients()) / MB);
        target.report(name + ": on the wire from clients (MB)", (after.fromClients() - before.fromClients()) / MB);
        if (options.probes > 0) {
            removals.report(target, name + ": a removal arrives");
            additions.report(target, name + ": an addition arrives");
        }
    }

    private void startAll(IntConsumer onStart) throws InterruptedException {
        clients.run(shape.apps(), options.starting, app -> {
            onStart.accept(app);
            return estate.start(app);
        });
    }

    /** A slower server merges more pushes of a start that waits for it. At a fixed rate, all servers get the same work. */
    private void arrive(IntConsumer onStart) throws InterruptedException {
        startEvenly(IntStream.range(0, shape.apps()).boxed().toList(), options.startSeconds, onStart);
    }

    private void redeploy(IntConsumer onStart) throws InterruptedException {
        List<Integer> apps =
                new ArrayList<>(IntStream.range(0, shape.apps()).boxed().toList());
        Collections.shuffle(apps, new Random(0));
        startEvenly(apps.subList(0, options.redeployed()), options.redeploySeconds, onStart);
    }

    private void startEvenly(List<Integer> apps, int seconds, IntConsumer onStart) throws InterruptedException {
        int count = apps.size();
        long intervalNanos = TimeUnit.SECONDS.toNanos(seconds) / count;
        long beganNanos = System.nanoTime();
        List<CompletableFuture<?>> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            TimeUnit.NANOSECONDS.sleep(beganNanos + (i + 1) * intervalNanos - System.nanoTime());
            clients.throwIfFailed();
            onStart.accept(i);
            started.add(estate.start(apps.get(i)));
            clients.watch(started.get(i));
        }
        for (CompletableFuture<?> start : started) {
            clients.await(start);
        }
    }

    private void rest() throws InterruptedException {
        target.awaitCalm();
        target.show("idle for " + options.idleSeconds + " s");
        Target.Cost idle = target.measure(() -> TimeUnit.SECONDS.sleep(options.idleSeconds));
        double resident = target.processes().residentBytes();
        LiveHeap heap = LiveHeap.measure(target);
        untilAllAreRight();
        target.report("Idle estate: CPU (ms/s)", idle.cpuSeconds() * 1000 / idle.seconds());
        heap.report(target, "Idle estate");
        target.report("Idle estate: resident memory (MB)", resident / MB);
    }

    private void untilAllAreRight() throws InterruptedException {
        estate.expect(expected());
        clients.until(estate::problem);
    }

    private Fingerprint[] expected() {
        Fingerprint[] expected = estate.registered();
        for (int service = 0; service < expected.length; service++) {
            expected[service] = probes.with(expected[service], service);
        }
        return expected;
    }
}
