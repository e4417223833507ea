package io.registry.benchmark;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command: checks its arguments, runs the scenarios and prints the table. */
@Command(
        name = "registry-benchmark",
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 100,
        description = {
            "Calls servers that speak the protocols of Nacos in turns, and prints a Markdown table with a column for"
                    + " each. Progress goes to stderr. The servers must be otherwise idle.",
            ""
        },
        footer = {
            "",
            "Scenarios:",
            "  calls          The server's CPU time per call, and calls per second, over gRPC and HTTP.",
            "  push           From the request for a lone change until the last subscriber has it. In a",
            "                 cluster, the subscribers are on other members than the publisher.",
            "  configuration  Publish and query; from a publish until the last listener is notified.",
            "  estate         Applications connect, subscribe and register, all at once; later some are",
            "                 replaced. Meanwhile probe instances come and go in their services, and each",
            "                 client that is subscribed from the request until the change arrives gives",
            "                 one sample of its latency. CPU and pushes count until the pushes have ended.",
            "  memory         Idle CPU, heap and resident memory with the estate connected, once the server is",
            "                 calm. It forces a full collection in one member after the other, through jcmd,",
            "                 and times how long it takes after each until all accept new clients again.",
            "  dubbo          Processes make the calls of Dubbo 3.3 for many interfaces; later each is",
            "                 replaced by a new one. It has no warm-up, and ends with a full collection. A",
            "                 failed call is counted and repeated; its tenth failure ends the scenario.",
            "  client         The start of a program with registry-client, and of one with nacos-client.",
            "  starter        What Registry's starter and Spring Cloud Alibaba add to a Spring Boot start.",
            "  application    Their CPU and allocation for a push, a refresh, a lookup and an idle minute.",
            "                 The last three need a build with -Papplications.",
            "",
            "CPU and memory are sums over the members, and include the collectors. CPU per call leaves out the",
            "JIT compilers, on Linux. Calls per second and latencies include the benchmark's own work. A p99 of",
            "under 100 changes is their maximum. Bytes on the wire are all that the gRPC sockets carry.",
            "",
            "Each connection needs a file descriptor (ulimit -n), and each member's connections need a local",
            "port each. On Linux's loopback, every 5,000 applications have a source address of their own.",
            "",
            "Instances have 127.x addresses, and all names contain \"bench\". Instances and configuration",
            "entries are removed at the end; the server expires the empty services.",
            "",
            "A server that fails leaves that scenario, and its cells there say \"failed\". The other servers and",
            "scenarios go on. A server that refuses the first login or connection takes part in none.",
            "",
            "Exit code: 0 if all results were right; 1 after a wrong result, a failed call or a lost",
            "connection; 2 for wrong arguments. In dubbo, a call that succeeds when repeated is only counted."
        })
public final class Benchmark implements Callable<Integer> {

    /** For the JVM's own files and the event loops. */
    private static final int SPARE_FILES = 100;

    private static final int CLEAN_UP_SECONDS = 30;
    private static final String CONNECTING = "connecting";
    private static final String FAILED = "The benchmark failed. ";

    @Parameters(
            arity = "1..*",
            paramLabel = "NAME=HOST:PORT[,HOST:PORT...]",
            description = "a column's name, and the HTTP address of a server or of each member; gRPC is at PORT + 1000")
    private List<String> arguments = new ArrayList<>();

    @Mixin
    private Options options = new Options();

    @Mixin
    private ClientOptions clientOptions = new ClientOptions();

    @Option(
            names = "--pids",
            paramLabel = "NAME=PID[,PID...]",
            description = "a server's processes, for CPU and memory (default: on Linux, the JVMs at its ports)")
    private List<String> pids = new ArrayList<>();

    @Option(names = "--allow-remote", description = "load servers that are not on loopback, too")
    private boolean allowRemote;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    boolean help;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final long startNanos = System.nanoTime();

    private Benchmark() {}

    public static void main(String[] args) {
        // The JDK would keep only five HTTP connections alive.
        System.setProperty("http.maxConnections", Integer.toString(Clients.IN_FLIGHT));
        CountDownLatch ended = new CountDownLatch(1);
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> letCleanUp(main, ended)));
        int exitCode = commandLine().execute(args);
        ended.countDown();
        System.exit(exitCode);
    }

    static CommandLine commandLine() {
        return new CommandLine(new Benchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler((e, args) -> {
                    e.getCommandLine().getErr().println(e.getMessage());
                    e.getCommandLine().getErr().println("--help lists the options.");
                    return ExitCode.USAGE;
                });
    }

    private static void letCleanUp(Thread main, CountDownLatch ended) {
        main.interrupt();
        try {
            if (!ended.await(CLEAN_UP_SECONDS, TimeUnit.SECONDS)) {
                System.err.println("Stopped before all that is named bench* was removed.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Integer call() throws IOException {
        List<Server> servers;
        Map<String, List<ProcessHandle>> processes;
        try {
            options.check(spec.commandLine().getParseResult()::hasMatchedOption);
            servers = servers();
            List<String> names = servers.stream().map(Server::name).toList();
            clientOptions.check(names);
            servers = servers.stream().map(clientOptions::applyTo).toList();
            ClientOptions.checkNames("--nearby", options.nearby, names);
            processes = namedProcesses(servers);
            checkFileLimit(options.connectionsMax(servers.size()));
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), e.getMessage(), e);
        }

        List<String> columns =
                new ArrayList<>(servers.stream().map(Server::name).toList());
        if (options.floor) {
            columns.add(Floor.NAME);
        }
        Table table = new Table(columns);
        Optional<String> failure = Optional.empty();
        try (Network network = new Network()) {
            List<Target> targets = new ArrayList<>();
            for (Server server :
                    clientOptions.withApis(servers, options.callsOverHttp(), each -> http(each, network))) {
                reach(server, processes.getOrDefault(server.name(), List.of()), network, table)
                        .ifPresentOrElse(targets::add, () -> table.leaveOut(server.name()));
            }
            if (!targets.isEmpty()) {
                run(targets);
            }
        } catch (BenchmarkException e) {
            failure = Optional.of(FAILED + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = Optional.of("The benchmark was stopped.");
        }
        boolean complete = failure.isEmpty() && table.failures().isEmpty();
        print(table, complete);
        table.failures().forEach(message -> spec.commandLine().getErr().println(FAILED + message));
        failure.ifPresent(spec.commandLine().getErr()::println);
        return complete ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private HttpApi http(Server server, Network network) {
        return new HttpApi(server, network.httpThreads(), Duration.ofSeconds(options.timeoutSeconds));
    }

    /** Logs in and connects to each member. If that fails, it returns nothing, and the table has the reason. */
    private Optional<Target> reach(Server server, List<ProcessHandle> named, Network network, Table table)
            throws InterruptedException, IOException {
        Target target;
        try {
            target = target(clientOptions.loggedIn(server, http(server, network)), named, network, table);
        } catch (BenchmarkException e) {
            show(server.name() + ": " + CONNECTING + " failed: " + e.getMessage());
            table.enter(CONNECTING);
            table.fail(server.name(), e);
            return Optional.empty();
        }
        try (Clients clients = new Clients(target, "naming")) {
            boolean connected = target.step(
                    CONNECTING, () -> clients.connect(server.members().size()));
            return connected ? Optional.of(target) : Optional.empty();
        }
    }

    private void run(List<Target> targets) throws InterruptedException, IOException {
        if (options.runs(Scenario.CALLS)) {
            runCalls(targets);
        }
        if (options.warmsUpEstate()) {
            for (Target target : targets) {
                EstateRun.warmUp(target, options);
            }
        }
        if (options.runs(Scenario.PUSH)) {
            for (int size : List.of(10, 100)) {
                Trial.inTurns(
                        "push to " + size, targets, target -> new PushTrial(target, size), options, options.changes);
            }
        }
        if (options.runs(Scenario.CONFIGURATION)) {
            Trial.inTurns(
                    "configuration",
                    targets,
                    target -> new ConfigTrial(target, options.calls),
                    options,
                    options.rounds);
            Trial.inTurns(
                    "listeners",
                    targets,
                    target -> new ListenersTrial(target, options.listeners),
                    options,
                    options.changes);
        }
        if (options.runs(Scenario.ESTATE, Scenario.MEMORY)) {
            for (Target target : targets) {
                EstateRun.measure(target, options);
            }
        }
        if (options.runs(Scenario.DUBBO)) {
            for (Target target : targets) {
                DubboRun.measure(target, options);
            }
        }
        for (Scenario start : List.of(Scenario.CLIENT, Scenario.STARTER)) {
            if (options.runs(start)) {
                Trial.inTurns(
                        start.toString(),
                        targets,
                        target -> new StartTrial(target, options.applications, start),
                        options,
                        options.rounds);
            }
        }
        if (options.runs(Scenario.APPLICATION)) {
            Trial.inTurns(
                    "application", targets, target -> new ApplicationTrial(target, options), options, options.rounds);
        }
    }

    private void runCalls(List<Target> servers) throws InterruptedException, IOException {
        Target first = servers.get(0);
        List<Target> targets = new ArrayList<>(servers);
        try (ChildJvm floor = options.floor ? new ChildJvm(Floor.class, first.timeout()) : null) {
            if (floor != null) {
                targets.add(target(Floor.in(floor), List.of(floor.handle()), first.network(), first.table()));
            }
            Trial.inTurns(
                    "calls",
                    targets,
                    target -> new CallsTrial(target, options, !servers.contains(target)),
                    options,
                    options.rounds);
        }
    }

    private Target target(Server server, List<ProcessHandle> named, Network network, Table table) throws IOException {
        Consumer<String> notes = note -> table.note(server.name(), note);
        ServerProcesses processes =
                named.isEmpty() ? ServerProcesses.find(server, notes) : new ServerProcesses(named, notes);
        String prefix = String.format("bench%06x-", ThreadLocalRandom.current().nextInt(1 << 24));
        Duration timeout = Duration.ofSeconds(options.timeoutSeconds);
        Target target = new Target(server, processes, prefix, network, timeout, table, this::show);
        target.show(processes.pids().isEmpty() ? "no process found" : "processes " + processes.pids());
        return target;
    }

    private List<Server> servers() {
        List<Server> servers = new ArrayList<>();
        for (String argument : arguments) {
            Server server = Server.parse(argument, allowRemote);
            if ((options.floor && server.name().equals(Floor.NAME))
                    || servers.stream().anyMatch(other -> other.name().equals(server.name()))) {
                throw new IllegalArgumentException("server: " + argument + " (expected: a name of its own)");
            }
            servers.add(server);
        }
        return servers;
    }

    private Map<String, List<ProcessHandle>> namedProcesses(List<Server> servers) {
        Map<String, List<ProcessHandle>> named = new HashMap<>();
        for (String option : pids) {
            String shown = "--pids: " + option;
            String name = option.substring(0, Math.max(0, option.lastIndexOf('=')));
            if (!option.matches(".+=\\d{1,18}(,\\d{1,18})*")
                    || servers.stream().noneMatch(server -> server.name().equals(name))) {
                throw new IllegalArgumentException(shown + " (expected: NAME=PID[,PID...] with the name of a server)");
            }
            List<ProcessHandle> processes = named.computeIfAbsent(name, unused -> new ArrayList<>());
            for (String pid : option.substring(name.length() + 1).split(",", -1)) {
                processes.add(ProcessHandle.of(Long.parseLong(pid))
                        .filter(process -> !processes.contains(process))
                        .orElseThrow(() ->
                                new IllegalArgumentException(shown + " (expected: running processes, each once)")));
            }
        }
        return named;
    }

    /** The JVM has already raised its limit as far as it may. */
    private static void checkFileLimit(int connections) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < connections + SPARE_FILES) {
            throw new IllegalArgumentException("limit of open files: " + system.getMaxFileDescriptorCount()
                    + " (expected: at least " + (connections + SPARE_FILES)
                    + "; raise ulimit -n or --processes, or lower --apps, --listeners or --dubbo-apps)");
        }
    }

    private void show(String progress) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        spec.commandLine().getErr().printf(Locale.ROOT, "%2d:%02d %s%n", seconds / 60, seconds % 60, progress);
    }

    private void print(Table table, boolean complete) {
        if (table.isEmpty()) {
            return;
        }
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                Locale.ROOT,
                "%sBenchmark on %d cores, JDK %s; %s.%n%n%s",
                complete ? "" : "INCOMPLETE RUN. ",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                options.describe(),
                table.markdown());
        out.flush();
    }
}
