package io.registry.benchmark;

import static io.registry.benchmark.Program.REGISTRY_STARTER;
import static io.registry.benchmark.Program.SPRING_BOOT;
import static io.registry.benchmark.Program.SPRING_CLOUD_ALIBABA;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a running Spring Boot application spends on pushes, refreshes, lookups and idling. Both applications get the same
 * changes. What a third one without a registry uses in the same time is subtracted.
 */
final class ApplicationTrial implements Trial {

    private static final List<Program> PROGRAMS = List.of(REGISTRY_STARTER, SPRING_CLOUD_ALIBABA, SPRING_BOOT);
    private static final int LARGE = 1000;
    private static final int LOOKUPS = 200_000;

    /** Longer than a client defers work after a change, such as writing its cache. */
    private static final int AFTERMATH_MILLIS = 6000;

    private record Usage(long nanos, long bytes) {

        Usage minus(Usage other) {
            return new Usage(nanos - other.nanos, bytes - other.bytes);
        }
    }

    private final Target target;
    private final Options options;
    private final Applications applications;

    /** In the order of {@link #PROGRAMS}. */
    private final List<Application> running = new ArrayList<>();

    /** The sizes of the providers that have the probe as a further instance. */
    private final Set<Integer> withProbe = new HashSet<>();

    ApplicationTrial(Target target, Options options) {
        this.target = target;
        this.options = options;
        this.applications = new Applications(target, options.applications, Scenario.APPLICATION);
    }

    @Override
    public void prepare() throws InterruptedException {
        applications.prepare();
        applications.addProvider(LARGE);
        for (Program program : PROGRAMS) {
            running.add(applications.start(program).application());
        }
        lookUp(LARGE, 1);
        Thread.sleep(AFTERMATH_MILLIS);
    }

    @Override
    public void round(boolean measured) throws InterruptedException {
        for (int size : List.of(Applications.INSTANCES, LARGE)) {
            measure("Push of " + size + " instances and the next lookup", measured, () -> push(size));
        }
        measure("Refresh of configuration", measured, () -> askBoth("version", applications.publish()));
        List<Usage> before = usage();
        lookUp(Applications.INSTANCES, LOOKUPS);
        if (measured) {
            report("1,000 lookups of " + Applications.INSTANCES + " instances", before, LOOKUPS / 1000.0);
        }
    }

    @Override
    public void finish() throws InterruptedException {
        target.show("application, idle for " + options.applicationIdleSeconds + " s");
        List<Usage> before = usage();
        for (int second = 0; second < options.applicationIdleSeconds; second++) {
            Thread.sleep(1000);
            // A thread that ends counts until its last reading.
            usage();
        }
        report("Idle minute", before, options.applicationIdleSeconds / 60.0);
    }

    private void push(int size) throws InterruptedException {
        String service = applications.provider(size);
        if (withProbe.remove(size)) {
            applications.call(Requests.deregister(service, InstanceList.FIRST_PROBE));
        } else {
            withProbe.add(size);
            applications.call(Requests.register(service, InstanceList.FIRST_PROBE));
        }
        lookUp(size, 1);
    }

    /** Waits until each application finds the provider as it is now. */
    private void lookUp(int size, int times) {
        askBoth("lookups", applications.provider(size), withProbe.contains(size) ? size + 1 : size, times);
    }

    private void askBoth(Object... words) {
        running.subList(0, 2).forEach(application -> application.ask(words));
    }

    private void measure(String what, boolean measured, Target.Work change) throws InterruptedException {
        List<Usage> before = usage();
        for (int i = 0; i < options.changes; i++) {
            change.run();
            Thread.sleep(PushTrial.PAUSE_MILLIS);
        }
        Thread.sleep(AFTERMATH_MILLIS);
        if (measured) {
            report(what, before, options.changes);
        }
    }

    private List<Usage> usage() {
        return running.stream()
                .map(application -> application.ask("usage").split(" ", -1))
                .map(words -> new Usage(Long.parseLong(words[0]), Long.parseLong(words[1])))
                .toList();
    }

    private void report(String what, List<Usage> before, double count) {
        List<Usage> after = usage();
        Usage base = after.get(2).minus(before.get(2));
        Usage ours = after.get(0).minus(before.get(0)).minus(base);
        Usage theirs = after.get(1).minus(before.get(1)).minus(base);
        compare(what + ", CPU ms", ours.nanos() / 1e6 / count, theirs.nanos() / 1e6 / count);
        compare(what + ", KB allocated", ours.bytes() / 1e3 / count, theirs.bytes() / 1e3 / count);
    }

    private void compare(String row, double ours, double theirs) {
        applications.compare(row, REGISTRY_STARTER, ours, SPRING_CLOUD_ALIBABA, theirs);
    }

    @Override
    public void cleanUp() throws InterruptedException {
        applications.cleanUp();
    }
}
