package io.registry.benchmark;

import static io.registry.benchmark.Scenario.APPLICATION;
import static io.registry.benchmark.Scenario.CALLS;
import static io.registry.benchmark.Scenario.CLIENT;
import static io.registry.benchmark.Scenario.CONFIGURATION;
import static io.registry.benchmark.Scenario.DUBBO;
import static io.registry.benchmark.Scenario.ESTATE;
import static io.registry.benchmark.Scenario.MEMORY;
import static io.registry.benchmark.Scenario.PUSH;
import static io.registry.benchmark.Scenario.STARTER;

import java.nio.file.Path;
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
            description = "any of ${COMPLETION-CANDIDATES} (default: the first five)")
    private List<Scenario> scenarios = new ArrayList<>();

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description = "least number of unmeasured rounds, and an unmeasured estate of " + WARM_UP_APPS_PER_ROUND
                    + " applications for each; 0 for none" + DEFAULT)
    int warmUp = 4;

    @Option(
            names = "--warm-up-seconds",
            paramLabel = "N",
            description =
                    "time for each server and scenario in which unmeasured rounds go on, until the cost per call has stopped falling"
                            + DEFAULT)
    int warmUpSeconds = 120;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "CALL",
            description = "in the scenario calls, any of ${COMPLETION-CANDIDATES} (default: all)")
    private List<Call> only = new ArrayList<>();

    @Option(
            names = "--floor",
            description =
                    "in the scenario calls, add a column for a bare gRPC server that responds with constant bytes")
    boolean floor;

    @Option(names = "--rounds", paramLabel = "N", description = "measured rounds of calls, starts or changes" + DEFAULT)
    int rounds = 5;

    @Option(
            names = "--calls",
            paramLabel = "N",
            description = "calls of each kind in a round; costly kinds get down to a twentieth" + DEFAULT)
    int calls = 10_000;

    @Option(
            names = "--changes",
            paramLabel = "N",
            description = "timed changes for each push latency, or of each kind in a round of application" + DEFAULT)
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

    @Option(
            names = "--nearby",
            paramLabel = "NAME",
            description =
                    "put a server's applications into three zones; it must show each only its own, unless that is empty")
    List<String> nearby = new ArrayList<>();

    @Option(
            names = "--processes",
            paramLabel = "N",
            description = "processes that share the applications; those of the first time the probes" + DEFAULT)
    int processes = 1;

    @Option(names = "--starting", paramLabel = "N", description = "applications that start at once" + DEFAULT)
    int starting = 200;

    @Option(
            names = "--start-seconds",
            paramLabel = "N",
            description = "time over which the applications of the cold start arrive evenly, however fast a server is;"
                    + " 0 to start each as soon as --starting allows" + DEFAULT)
    int startSeconds;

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

    @Option(
            names = "--redeployments",
            paramLabel = "N",
            description = "times that they, or all of Dubbo's processes, are replaced" + DEFAULT)
    int redeployments = 1;

    @Option(names = "--idle-seconds", paramLabel = "N", description = "time over which idle CPU is read" + DEFAULT)
    int idleSeconds = 10;

    @Option(names = "--dubbo-apps", paramLabel = "N", description = "applications on Dubbo" + DEFAULT)
    private int dubboApps = 40;

    @Option(names = "--dubbo-replicas", paramLabel = "N", description = "processes of each" + DEFAULT)
    private int dubboReplicas = 5;

    @Option(
            names = "--dubbo-interfaces",
            paramLabel = "N",
            description = "interfaces that each exports, besides one that it shares with three others" + DEFAULT)
    private int dubboInterfaces = 30;

    @Option(
            names = "--dubbo-references",
            paramLabel = "N",
            description = "interfaces of up to four others that each calls" + DEFAULT)
    private int dubboReferences = 20;

    @Option(names = "--dubbo-starting", paramLabel = "N", description = "processes that start at once" + DEFAULT)
    int dubboStarting = 40;

    @Option(
            names = "--applications",
            paramLabel = "DIRECTORY",
            description = "where the programs of client, starter and application were built" + DEFAULT)
    Path applications = Path.of("registry-benchmark", "applications");

    @Option(
            names = "--application-idle-seconds",
            paramLabel = "N",
            description = "time over which an application's idle minute is read" + DEFAULT)
    int applicationIdleSeconds = 60;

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
                new Rule(
                        "--warm-up",
                        warmUp,
                        0,
                        1000,
                        List.of(CALLS, PUSH, CONFIGURATION, ESTATE, MEMORY, CLIENT, STARTER, APPLICATION)),
                new Rule("--warm-up-seconds", warmUpSeconds, 0, 3600, List.of(CALLS, CONFIGURATION)),
                new Rule("--rounds", rounds, 1, 1000, List.of(CALLS, CONFIGURATION, CLIENT, STARTER, APPLICATION)),
                new Rule("--calls", calls, 20, 100_000, List.of(CALLS, CONFIGURATION)),
                new Rule("--changes", changes, 1, 100_000, List.of(PUSH, CONFIGURATION, APPLICATION)),
                new Rule("--listeners", listeners, 1, 100_000, List.of(CONFIGURATION)),
                new Rule("--apps", apps, 1, 100_000, estates),
                new Rule("--services", services, 1, 100_000, estates),
                new Rule("--follows", follows, 0, services, estates),
                new Rule("--instances", instances, 1, Math.min(services, INSTANCES_MAX / Math.max(1, apps)), estates),
                new Rule("--processes", processes, 1, Math.min(apps, 100), estates),
                new Rule("--starting", starting, 1, 100_000, estates),
                new Rule("--start-seconds", startSeconds, 0, 3600, List.of(ESTATE)),
                new Rule("--probes", probes, 0, 1000, List.of(ESTATE)),
                new Rule("--redeploy-percent", redeployPercent, 1, 100, List.of(ESTATE)),
                new Rule("--redeploy-seconds", redeploySeconds, 0, 3600, List.of(ESTATE)),
                new Rule("--redeployments", redeployments, 0, 1000, List.of(ESTATE, DUBBO)),
                new Rule("--idle-seconds", idleSeconds, 1, 3600, List.of(MEMORY)),
                new Rule("--dubbo-apps", dubboApps, 2, 10_000, List.of(DUBBO)),
                new Rule("--dubbo-replicas", dubboReplicas, 1, 100, List.of(DUBBO)),
                new Rule("--dubbo-interfaces", dubboInterfaces, 1, 1000, List.of(DUBBO)),
                new Rule(
                        "--dubbo-references",
                        dubboReferences,
                        0,
                        DubboShape.calledApps(dubboApps) * dubboInterfaces,
                        List.of(DUBBO)),
                new Rule("--dubbo-starting", dubboStarting, 1, 1000, List.of(DUBBO)),
                new Rule("--application-idle-seconds", applicationIdleSeconds, 1, 3600, List.of(APPLICATION)),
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
        for (String option : List.of("--only", "--floor")) {
            if (given.test(option) && !runs(CALLS)) {
                throw new IllegalArgumentException(option + " (expected: only with the scenario calls)");
            }
        }
        if (given.test("--http-api") && !callsOverHttp() && !given.test("--login")) {
            throw new IllegalArgumentException("--http-api (expected: only with calls over HTTP, or with --login)");
        }
        if (given.test("--login-each") && !runs(ESTATE, MEMORY, DUBBO) && !startsApplications()) {
            throw new IllegalArgumentException(
                    "--login-each (expected: only with the scenario estate, memory, dubbo, client, starter or application)");
        }
        if (startsApplications()) {
            if (given.test("--tls")) {
                throw new IllegalArgumentException(
                        "--tls (expected: not with the scenario client, starter or application)");
            }
            Arrays.stream(Program.values()).forEach(program -> program.command(applications));
        } else if (given.test("--applications")) {
            throw new IllegalArgumentException(
                    "--applications (expected: only with the scenario client, starter or application)");
        }
        if (!nearby.isEmpty() && (!runs(ESTATE) || probes > 0 || processes > 1)) {
            throw new IllegalArgumentException(
                    "--nearby (expected: only with the scenario estate, --probes 0 and one process)");
        }
        if (given.test("--starting") && startSeconds > 0) {
            throw new IllegalArgumentException("--starting: " + starting + " (expected: not with --start-seconds)");
        }
        if (given.test("--warm-up-seconds") && warmUp == 0) {
            throw new IllegalArgumentException(
                    "--warm-up-seconds: " + warmUpSeconds + " (expected: not with --warm-up 0)");
        }
    }

    boolean makes(Call call) {
        return only.isEmpty() || only.contains(call);
    }

    boolean callsOverHttp() {
        return runs(CALLS) && (makes(Call.HTTP_QUERY) || makes(Call.HTTP_REGISTER));
    }

    /** Returns whether any of the scenarios is chosen. */
    boolean runs(Scenario... any) {
        return Arrays.stream(any)
                .anyMatch(each -> scenarios.isEmpty() ? each.runsByDefault() : scenarios.contains(each));
    }

    private boolean startsApplications() {
        return runs(CLIENT, STARTER, APPLICATION);
    }

    boolean warmsUpEstate() {
        return warmUp > 0 && runs(PUSH, ESTATE, MEMORY);
    }

    private int warmUpApps() {
        return Math.min(apps, warmUp * WARM_UP_APPS_PER_ROUND);
    }

    Estate.Shape shape(Server server) {
        return new Estate.Shape(apps, services, follows, instances, nearby.contains(server.name()));
    }

    Estate.Shape warmUpShape(Server server) {
        return new Estate.Shape(warmUpApps(), services, follows, instances, nearby.contains(server.name()));
    }

    DubboShape dubboShape(String prefix) {
        return new DubboShape(prefix, dubboApps, dubboReplicas, dubboInterfaces, dubboReferences);
    }

    int redeployed() {
        return Math.max(1, apps * redeployPercent / 100);
    }

    /** Returns about how many connections a process has open. Only rounds keep those of all servers open. */
    int connectionsMax(int servers) {
        int share = apps / processes;
        int estate = runs(ESTATE) ? share + 2 * probes + Math.min(redeployed(), starting) : runs(MEMORY) ? share : 0;
        int rounds = Math.max(runs(CONFIGURATION) ? listeners : 0, runs(CALLS, PUSH) ? 100 : 0);
        int dubbo = runs(DUBBO) ? DubboProcess.CONNECTIONS * (dubboApps * dubboReplicas + dubboStarting) : 0;
        int warmUpEstate = warmsUpEstate() ? warmUpApps() / processes : 0;
        return Math.max(Math.max(estate, rounds * servers), Math.max(warmUpEstate, dubbo));
    }

    /** Returns the sizes that the chosen scenarios use. */
    String describe() {
        List<String> parts = new ArrayList<>();
        if (runs(CALLS, PUSH, CONFIGURATION, ESTATE, MEMORY) || startsApplications()) {
            parts.add("warm-up rounds: " + warmUp);
        }
        if (runs(CALLS, CONFIGURATION)) {
            if (warmUp > 0) {
                parts.add("more until the cost per call settles, within " + warmUpSeconds + " s");
            }
            parts.add("calls: median (range) of " + rounds + " rounds of up to " + calls + ", " + Clients.IN_FLIGHT
                    + " in flight");
        }
        if (runs(PUSH, CONFIGURATION)) {
            parts.add("latencies: " + changes + " changes");
        }
        if (runs(ESTATE, MEMORY)) {
            parts.add("estate: " + apps + " applications, " + apps * instances + " instances, " + services
                    + " services, " + follows + " subscriptions each, "
                    + (startSeconds > 0 ? "arriving in " + startSeconds + " s" : starting + " starting at once"));
        }
        if (runs(ESTATE)) {
            parts.add("redeployment: " + redeployed() + " applications in " + redeploySeconds + " s"
                    + (redeployments != 1 ? ", " + redeployments + " times" : ""));
            parts.add("probes: " + probes + " additions and removals in each phase");
        }
        if (runs(DUBBO)) {
            parts.add("Dubbo: " + dubboApps * dubboReplicas + " processes of " + dubboApps + " applications, "
                    + dubboApps * dubboInterfaces + " interfaces, " + dubboReferences + " references each, "
                    + dubboStarting + " starting at once, redeployments: " + redeployments);
        }
        if (startsApplications()) {
            parts.add("applications: median (range) of " + rounds + " rounds"
                    + (runs(APPLICATION)
                            ? ", " + changes + " changes of each kind in a round, idle for " + applicationIdleSeconds
                                    + " s"
                            : ""));
        }
        return String.join("; ", parts);
    }
}
