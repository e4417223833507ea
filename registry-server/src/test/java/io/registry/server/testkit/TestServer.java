package io.registry.server.testkit;

import io.registry.server.testkit.network.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A real server on free ports and a data directory of its own. {@link #start} runs it in this JVM. {@link #fork} runs the
 * built jar as a process, for tests that kill or pause it or measure its heap; only an {@code *IT} has the jar. The
 * output goes to a file beside the data, which {@link #log()} reads.
 *
 * <p>Unlike a user's server, it has cheap password hashes, checks no instance's health unless a test names its network,
 * and runs without the optimizing compiler. In the test's JVM it also has the serial collector. So its costs and pauses
 * say little about production.
 */
public final class TestServer implements AutoCloseable {

    /** The usual cost would take half of the processor time of the tests that log in. */
    public static final String CHEAP_HASHES = "--registry.access.bcrypt-cost=4";

    /** The first start of a build makes an archive of classes, which a busy machine takes long for. */
    private static final Duration START_MAX = Duration.ofMinutes(3);

    /** Each probe takes processor time from the servers that are starting. */
    private static final Duration READY_POLL = Duration.ofMillis(150);

    /** Where active checks may go. */
    private static final String CHECKED = "--registry.health-check.networks=";

    private static final Path JAR = Path.of(System.getProperty("tests.jar", "target/registry-server.jar"));

    private static final Pattern HEAP_USED = Pattern.compile("used (\\d+)K");

    private static final Path SCRIPT = JAR.toAbsolutePath().resolveSibling("bin/registry");

    /** What the build gives to the JVM of every server that the start script starts. */
    private static final String JVM_OPTIONS = System.getProperty("server.jvm-options", "");

    private static final Duration STOP_MAX = Duration.ofSeconds(30);

    /** Null for a server in this JVM. */
    private final @Nullable Starter starter;

    private final Place place;
    private final Path directory;
    private final List<String> options;
    private @Nullable Process process;
    private @Nullable EmbeddedNode embedded;
    private boolean paused;

    /**
     * How a process is started.
     *
     * @param command to which the server's arguments are added
     * @param javaOptions what the start script gives to the JVM
     */
    private record Starter(List<String> command, String javaOptions) {

        static Starter ofScript(int megabytes) {
            return new Starter(script(), "-Xmx" + megabytes + "m " + JVM_OPTIONS);
        }
    }

    private TestServer(@Nullable Starter starter, Place place, Path directory, List<String> options) {
        this.starter = starter;
        this.place = place;
        this.directory = directory;
        this.options = options;
    }

    /**
     * Starts a server in this JVM and waits until it is ready.
     *
     * @param options further command-line arguments, such as {@code --registry.limits.connections=10}
     */
    public static TestServer start(String... options) {
        return startBy(null, options);
    }

    /** Starts a server as a process and waits until it is ready. */
    public static TestServer fork(String... options) {
        return forkWithHeap(512, options);
    }

    /**
     * Starts a server with a heap of its own and waits until it is ready.
     *
     * @param megabytes the most that its heap may take, and what lies outside of it likewise
     */
    public static TestServer forkWithHeap(int megabytes, String... options) {
        return startBy(Starter.ofScript(megabytes), options);
    }

    /** Returns the command that runs the start script, to which arguments are added. */
    public static List<String> script() {
        return List.of("sh", SCRIPT.toString());
    }

    /** The same with a heap of so many megabytes, for commands. From the class archive they start faster than by the jar. */
    public static List<String> script(int megabytes) {
        return List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "JAVA_OPTS=" + Starter.ofScript(megabytes).javaOptions(),
                "sh",
                SCRIPT.toString());
    }

    /** Prepares a server at a place, for {@link #launch}. */
    public static TestServer prepared(boolean forked, Place place, List<String> options) {
        return new TestServer(forked ? Starter.ofScript(384) : null, place, newDirectory(), List.copyOf(options));
    }

    /** Prepares a process on a port of 127.0.0.1, with a heap and JVM options of its own, for {@link #launch}. */
    public static TestServer prepare(int port, int megabytes, String javaOptions, String... options) {
        return prepared(true, Place.onLoopback(port), List.of(options)).withJvm(megabytes, javaOptions);
    }

    /** Prepares a process that runs a command of the test's own. */
    static TestServer preparedBy(String... command) {
        return new TestServer(
                new Starter(List.of(command), ""), Place.onLoopback(Ports.free()), newDirectory(), List.of());
    }

    /** Returns this server on another port and with other options, over the same directory; this one must not run. */
    public TestServer moved(int newPort, List<String> newOptions) {
        Place elsewhere = new Place(place.host(), newPort, place.inside(), place.options());
        return new TestServer(starter, elsewhere, directory, List.copyOf(newOptions));
    }

    /** Returns this process with the start script of another build, over the same ports and directory. */
    public TestServer startedBy(Path script) {
        String javaOptions = Objects.requireNonNull(starter, "not a process").javaOptions();
        return new TestServer(new Starter(List.of("sh", script.toString()), javaOptions), place, directory, options);
    }

    /** Returns this server as a process with a heap and JVM options of its own; this one must not run. */
    public TestServer withJvm(int megabytes, String javaOptions) {
        Starter script = Starter.ofScript(megabytes);
        return new TestServer(
                new Starter(script.command(), script.javaOptions() + " " + javaOptions), place, directory, options);
    }

    /** Returns this process with further variables, each as {@code NAME=value}; this one must not run. */
    public TestServer withEnvironment(String... variables) {
        Starter plain = Objects.requireNonNull(starter, "not a process");
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(List.of(variables));
        command.addAll(plain.command());
        return new TestServer(new Starter(command, plain.javaOptions()), place, directory, options);
    }

    /** Returns this server with other options, over the same ports and directory; this one must not run. */
    public TestServer with(String... newOptions) {
        return moved(place.port(), List.of(newOptions));
    }

    /**
     * Starts a server by a command of the test's own and waits until it is ready.
     *
     * @param starter the command to which the server's arguments are added
     */
    public static TestServer forkBy(List<String> starter, String... options) {
        return startBy(new Starter(starter, JVM_OPTIONS), options);
    }

    private static TestServer startBy(@Nullable Starter starter, String... options) {
        TestServer server = new TestServer(starter, Place.onLoopback(Ports.free()), newDirectory(), List.of(options));
        server.restart();
        return server;
    }

    /** Stands for an externally started server, of this project or another, which the tests do not stop. */
    public static TestServer elsewhere(int port) {
        return new TestServer(new Starter(List.of(), ""), Place.onLoopback(port), Path.of("elsewhere"), List.of());
    }

    /** Beside the jar, where the next clean build takes it away: what a server has written is of use after its end. */
    private static Path newDirectory() {
        try {
            Path all = Files.createDirectories(JAR.toAbsolutePath().resolveSibling("servers"));
            return Files.createTempDirectory(all, "registry");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the process again, on the same ports and data, and waits until it is ready. */
    public void restart() {
        restart(START_MAX);
    }

    /** Ends a server that does not become ready, because a failed start returns nothing that a test could close. */
    void restart(Duration timeout) {
        launch();
        try {
            awaitReady(timeout);
        } catch (RuntimeException | Error e) {
            try {
                close();
            } catch (RuntimeException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    /** Starts the process without waiting. */
    public void launch() {
        if (isAlive()) {
            throw new IllegalStateException("still running: " + address());
        }
        System.out.println("the server at " + address() + " logs to " + logFile());
        if (starter == null) {
            embedded = new EmbeddedNode(arguments(), logFile());
        } else {
            process = again();
        }
        paused = false;
    }

    private List<String> arguments() {
        List<String> command = new ArrayList<>();
        command.add("--server.port=" + place.port());
        command.addAll(place.options());
        command.add("--registry.data-dir=" + directory.resolve("data"));
        if (options.stream().noneMatch(option -> option.startsWith(CHECKED))) {
            // Nothing listens at the addresses of the tests' persistent instances: health checks would mark them
            // unhealthy.
            command.add(CHECKED + "127.255.255.0/24");
        }
        if (options.stream().noneMatch(option -> option.startsWith(Administrator.OPTION))) {
            command.add(Administrator.OPTION + Administrator.PASSWORD);
        }
        // A released build does not know the setting.
        if (starter == null || starter.command().equals(script())) {
            command.add(CHEAP_HASHES);
        }
        command.addAll(options);
        return command;
    }

    /** Starts the process a second time beside the one that runs, and returns it; it ends with the test. */
    public Process again() {
        Starter forked = Objects.requireNonNull(starter, "not a process (expected: TestServer.fork)");
        List<String> command = new ArrayList<>(place.command(forked.command()));
        command.addAll(arguments());
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.environment().put("JAVA_OPTS", forked.javaOptions());
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the server reports that it is ready for clients. */
    public void awaitReady() {
        awaitReady(START_MAX);
    }

    private void awaitReady(Duration timeout) {
        if (embedded != null) {
            try {
                embedded.awaitStarted(timeout);
            } catch (CompletionException e) {
                throw new IllegalStateException("server failed to start\n" + log(), e);
            }
        }
        Await.until("server ready at " + address() + ", see " + logFile(), timeout, READY_POLL, () -> {
            if (!isAlive()) {
                throw new IllegalStateException(
                        "server ended with status " + running().exitValue() + "\n" + log());
            }
            return isReady();
        });
    }

    /** Returns whether the server reports that it is ready for clients. */
    public boolean isReady() {
        return passesProbe("readiness");
    }

    public boolean passesProbe(String probe) {
        return http().anonymous().timeout(Duration.ofSeconds(2)).succeeds("/actuator/health/" + probe);
    }

    /** Returns the administrator's client for the paths below the context path, such as {@code /v1/ns/instance}. */
    public Http http() {
        Http http = Http.at(url("").toString()).asAdministrator();
        return encrypted() ? http.ownConnections(client -> client.sslContext(context())) : http;
    }

    /** Where clients have to show a certificate, the server's own does. */
    private SSLContext context() {
        return options.contains("--registry.tls.client-auth=need")
                ? AnyCertificate.showing(new TestCertificates.Pair(
                        Path.of(option("--registry.tls.certificate=")), Path.of(option("--registry.tls.private-key="))))
                : AnyCertificate.context();
    }

    private String option(String name) {
        return options.stream()
                .filter(option -> option.startsWith(name))
                .map(option -> option.substring(name.length()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the HTTP port; the gRPC port is this plus 1000. */
    public int port() {
        return place.port();
    }

    /** Returns the address that all ports are bound to. */
    public String host() {
        return place.host();
    }

    /** Returns {@code host:port}, as clients are configured. */
    public String address() {
        return place.address();
    }

    /** Returns the ids of its clients' gRPC connections. */
    public Set<String> connections() {
        return Set.copyOf(http().get("/v3/admin/core/loader/current").data().propertyNames());
    }

    /** Returns the process id. */
    public long pid() {
        return running().pid();
    }

    /** Returns a part of a server in this JVM, to inject a fault that no request can cause. */
    public <T> T bean(Class<T> type) {
        return Objects.requireNonNull(embedded, "not in this JVM").bean(type);
    }

    /** Returns the data directory. */
    public Path dataDirectory() {
        return directory.resolve("data");
    }

    /** Deletes the data directory, as if the node had never been; the process must not run. */
    public void deleteData() {
        try (Stream<Path> files = Files.walk(dataDirectory())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the address of a path below the context path, such as {@code /v1/ns/instance}. */
    public URI url(String path) {
        return URI.create((encrypted() ? "https://" : "http://") + address() + "/nacos" + path);
    }

    /** Stops the server in order (a process by SIGTERM) and waits for the end. */
    public void stop() {
        if (embedded != null) {
            embedded.stop(STOP_MAX);
            return;
        }
        running().destroy();
        awaitEnd();
    }

    /** Ends the process at once (SIGKILL). */
    public void kill() {
        running().destroyForcibly();
        awaitEnd();
    }

    /** Stands the process still (SIGSTOP), as a long collection does, or a virtual machine that is moved. */
    public void pause() {
        signal("STOP");
        paused = true;
    }

    /** Lets the process go on (SIGCONT); it need not stand still. */
    public void resume() {
        signal("CONT");
        paused = false;
    }

    /** Tells whether the process is there. */
    public boolean isAlive() {
        return embedded != null ? embedded.isAlive() : process != null && process.isAlive();
    }

    /** Tells whether the process is there and does not stand still. */
    public boolean isRunning() {
        return isAlive() && !paused;
    }

    /** Waits until the process has ended by itself, and returns its status. */
    public int awaitExit() {
        try {
            if (!running().waitFor(START_MAX.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("did not end within " + START_MAX + "\n" + log());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        return running().exitValue();
    }

    /** Returns what the process has printed so far. */
    public String log() {
        try {
            return Files.exists(logFile()) ? Files.readString(logFile()) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns how many bytes of the heap are used after everything unreachable is gone. */
    public long heapAfterCollection() {
        // One line for each command: every jcmd is a JVM to start.
        Matcher used = HEAP_USED.matcher(jcmd("GC.run\nGC.heap_info").split("Metaspace", 2)[0]);
        long sum = 0;
        while (used.find()) {
            sum += Long.parseLong(used.group(1)) * 1024;
        }
        if (sum == 0) {
            throw new AssertionError("jcmd GC.heap_info says nothing of the heap that is used");
        }
        return sum;
    }

    private String jcmd(String command) {
        try {
            Process process = new ProcessBuilder(
                            System.getProperty("java.home") + "/bin/jcmd", Long.toString(pid()), command)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new AssertionError("jcmd " + command + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        if (!isAlive()) {
            return;
        }
        if (embedded == null) {
            kill();
        } else {
            stop();
        }
    }

    /** Returns where what the process prints is kept. */
    public Path logFile() {
        return directory.resolve("server.log");
    }

    private boolean encrypted() {
        return options.contains("--registry.tls.http=required");
    }

    private Process running() {
        if (process == null) {
            throw new IllegalStateException("no process (expected: TestServer.fork)");
        }
        return process;
    }

    private void signal(String name) {
        try {
            // Of the shell, which each system has.
            Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid())
                    .inheritIO()
                    .start();
            if (kill.waitFor() != 0) {
                throw new IllegalStateException("kill -" + name + " " + pid() + ": " + kill.exitValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void awaitEnd() {
        try {
            if (!running().waitFor(STOP_MAX.toSeconds(), TimeUnit.SECONDS)) {
                running().destroyForcibly();
                throw new IllegalStateException("did not stop within 30 s\n" + log());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
