package io.registry.benchmark;

import static io.registry.benchmark.Scenario.CALLS;
import static io.registry.benchmark.Scenario.CONFIGURATION;
import static io.registry.benchmark.Scenario.ESTATE;
import static io.registry.benchmark.Scenario.MEMORY;
import static io.registry.benchmark.Scenario.PUSH;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The scenarios of a run and their sizes. */
final class Options {

    private static final String DEFAULT = " (default: ${DEFAULT-VALUE})";
    private static final int WARM_UP_APPS_PER_ROUND = 250;

    /** Leaves an address for each instance and for its replacement. */
    private static final int INSTANCES_MAX = 3_000_000;

    @Option(
            names = "--scenarios",
            split = ",",
            paramLabel = "NAME",
            description = "any of ${COMPLETION-CANDIDATES} (default: all)")
    private List<Scenario> scenarios = new ArrayList<>();

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description = "unmeasured rounds before the measured ones, and an unmeasured estate of "
                    + WARM_UP_APPS_PER_ROUND + " applications for each; 0 for none" + DEFAULT)
    int warmUp = 4;

    @Option(names = "--rounds", paramLabel = "N", description = "measured rounds of calls" + DEFAULT)
    int rounds = 5;

    @Option(
            names = "--calls",
            paramLabel = "N",
            description = "calls of each kind in a round; costly kinds get down to a twentieth" + DEFAULT)
    int calls = 10_000;

    @Option(names = "--changes", paramLabel = "N", description = "timed changes for each push latency" + DEFAULT)
    int changes = 40;

    @Option(names = "--listeners", paramLabel = "N", description = "listeners of a configuration entry" + DEFAULT)
    int listeners = 500;

    @Option(names = "--apps", paramLabel = "N", description = "applications of the estate" + DEFAULT)
    private int apps = 5000;

    @Option(names = "--services", paramLabel = "N", description = "services of the estate" + DEFAULT)
    private int services = 250;

    @Option(names = "--follows", paramLabel = "N", description = "subscriptions of each application" + DEFAULT)
    private int follows = 10;

    @Option(
            names = "--instances",
            paramLabel = "N",
            description = "instances of each application, each in another service" + DEFAULT)
    private int instances = 1;

    @Option(names = "--starting", paramLabel = "N", description = "applications that start at once" + DEFAULT)
    int starting = 200;

    @Option(
            names = "--probes",
            paramLabel = "N",
            description = "timed additions, and as many removals, in each phase of the estate" + DEFAULT)
    int probes = 40;

    @Option(
            names = "--redeploy-percent",
            paramLabel = "N",
            description = "share of the applications that is replaced" + DEFAULT)
    private int redeployPercent = 10;

    @Option(names = "--redeploy-seconds", paramLabel = "N", description = "time in which they are replaced" + DEFAULT)
    int redeploySeconds = 20;

    @Option(names = "--idle-seconds", paramLabel = "N", description = "time over which idle CPU is read" + DEFAULT)
    int idleSeconds = 10;

    @Option(
            names = "--timeout-seconds",
            paramLabel = "N",
            description = "longest wait for a response or for a right result" + DEFAULT)
    int timeoutSeconds = 120;

    /** An option's range, and the scenarios that use it. */
    private record Rule(String option, int value, int min, int max, List<Scenario> usedBy) {}

    /**
     * @param given tells whether an option is on the command line
     * @throws IllegalArgumentException if an option is out of range, or would have no effect
     */
    void check(Predicate<String> given) {
        List<Scenario> all = List.of(Scenario.values());
        List<Scenario> estates = warmsUpEstate() ? List.of(PUSH, ESTATE, MEMORY) : List.of(ESTATE, MEMORY);
        for (Rule rule : List.of(
                new Rule("--warm-up", warmUp, 0, 1000, all),
                new Rule("--rounds", rounds, 1, 1000, List.of(CALLS, CONFIGURATION)),
                new Rule("--calls", calls, 20, 100_000, List.of(CALLS, CONFIGURATION)),
                new Rule("--changes", changes, 1, 100_000, List.of(PUSH, CONFIGURATION)),
                new Rule("--listeners", listeners, 1, 100_000, List.of(CONFIGURATION)),
                new Rule("--apps", apps, 1, 100_000, estates),
                new Rule("--services", services, 1, 100_000, estates),
                new Rule("--follows", follows, 0, services, estates),
                new Rule("--instances", instances, 1, Math.min(services, INSTANCES_MAX / Math.max(1, apps)), estates),
                new Rule("--starting", starting, 1, 100_000, estates),
                new Rule("--probes", probes, 0, 1000, List.of(ESTATE)),
                new Rule("--redeploy-percent", redeployPercent, 1, 100, List.of(ESTATE)),
                new Rule("--redeploy-seconds", redeploySeconds, 0, 3600, List.of(ESTATE)),
                new Rule("--idle-seconds", idleSeconds, 1, 3600, List.of(MEMORY)),
                new Rule("--timeout-seconds", timeoutSeconds, 1, 3600, all))) {
            String shown = rule.option() + ": " + rule.value();
            if (rule.value() < rule.min() || rule.value() > rule.max()) {
                throw new IllegalArgumentException(shown + " (expected: " + rule.min() + ".." + rule.max() + ")");
            }
            if (given.test(rule.option()) && rule.usedBy().stream().noneMatch(this::runs)) {
                throw new IllegalArgumentException(
                        shown + " (expected: only with a scenario of " + rule.usedBy() + ")");
            }
        }
    }

    /** Returns whether any of the scenarios is chosen. */
    boolean runs(Scenario... any) {
        return scenarios.isEmpty() || Arrays.stream(any).anyMatch(scenarios::contains);
    }

    boolean warmsUpEstate() {
        return warmUp > 0 && runs(PUSH, ESTATE, MEMORY);
    }

    Estate.Shape shape() {
        return new Estate.Shape(apps, services, follows, instances);
    }

    Estate.Shape warmUpShape() {
        return new Estate.Shape(Math.min(apps, warmUp * WARM_UP_APPS_PER_ROUND), services, follows, instances);
    }

    int redeployed() {
        return Math.max(1, apps * redeployPercent / 100);
    }

    /** Returns about how many connections are open at once. Only rounds keep those of all servers open. */
    int connectionsMax(int servers) {
        int estate = runs(ESTATE) ? apps + 2 * probes + Math.min(redeployed(), starting) : runs(MEMORY) ? apps : 0;
        int rounds = Math.max(runs(CONFIGURATION) ? listeners : 0, runs(CALLS, PUSH) ? 100 : 0);
        return Math.max(
                Math.max(estate, rounds * servers),
                warmsUpEstate() ? warmUpShape().apps() : 0);
    }

    /** Returns the sizes that the chosen scenarios use. */
    String describe() {
        List<String> parts = new ArrayList<>(List.of("warm-up rounds: " + warmUp));
        if (runs(CALLS, CONFIGURATION)) {
            parts.add("calls: median of " + rounds + " rounds of up to " + calls + ", " + Clients.IN_FLIGHT
                    + " in flight");
        }
        if (runs(PUSH, CONFIGURATION)) {
            parts.add("latencies: " + changes + " changes");
        }
        if (runs(ESTATE, MEMORY)) {
            parts.add("estate: " + apps + " applications, " + apps * instances + " instances, " + services
                    + " services, " + follows + " subscriptions each, " + starting + " starting at once");
        }
        if (runs(ESTATE)) {
            parts.add("redeployment: " + redeployed() + " applications in " + redeploySeconds + " s");
            parts.add("probes: " + probes + " additions and removals in each phase");
        }
        return String.join("; ", parts);
    }
}
