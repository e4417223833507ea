package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A further process of the benchmark, which answers lines on its stdin with lines on its stdout. It ends with its
 * stdin, so it never outlives the benchmark.
 *
 * <p><b>Threading</b>: thread-safe; futures complete on the thread that reads the responses.
 */
final class ChildJvm implements AutoCloseable {

    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final String OK = "ok";

    private final Process process;
    private final Duration timeout;
    private final PrintWriter requests;
    private final AtomicLong ids = new AtomicLong();
    private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();

    /** Starts a class whose {@code main} calls {@link #serve}, with this JVM's options for heap, collector and compilers. */
    ChildJvm(Class<?> main, Duration timeout) {
        this(command(main), timeout);
    }

    /** Starts any program that answers as {@link #serve} does. */
    ChildJvm(ProcessBuilder command, Duration timeout) {
        try {
            this.process = command.start();
        } catch (IOException e) {
            throw new BenchmarkException("a further process did not start: " + e.getMessage(), e);
        }
        this.timeout = timeout;
        this.requests = new PrintWriter(process.outputWriter(UTF_8));
        Thread reader = new Thread(this::readResponses, "child-" + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    private static ProcessBuilder command(Class<?> main) {
        List<String> command = new ArrayList<>(List.of(JAVA));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:") || option.startsWith("-Xm"))
                .forEach(command::add);
        command.addAll(List.of(
                "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"), main.getName()));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    /** Runs in the child until its stdin ends. The handler gets the words of each request. */
    static void serve(Function<List<String>, CompletableFuture<String>> handler) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        PrintWriter out = new PrintWriter(System.out, true, UTF_8);
        // A full pipe must not keep this thread from reading.
        Executor writer = Executors.newSingleThreadExecutor();
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            List<String> words = List.of(line.split(" ", -1));
            var unused = CompletableFuture.completedFuture(words.subList(1, words.size()))
                    .thenCompose(handler)
                    .handle((text, failure) -> failure == null
                            ? OK + " " + text
                            : "failed " + BenchmarkException.of(failure).getMessage())
                    .thenAcceptAsync(text -> out.println(words.get(0) + " " + text.replace('\n', ' ')), writer);
        }
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    CompletableFuture<String> send(String request) {
        String id = "#" + ids.incrementAndGet();
        CompletableFuture<String> response = new CompletableFuture<>();
        pending.put(id, response);
        requests.println(id + " " + request);
        if (requests.checkError()) {
            failPending("has ended");
        }
        return response;
    }

    /** Waits for the response. */
    String ask(String request) {
        try {
            return send(request)
                    .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        } catch (CompletionException e) {
            throw BenchmarkException.of(e);
        }
    }

    private void readResponses() {
        try (BufferedReader in = process.inputReader(UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] parts = line.split(" ", 3);
                CompletableFuture<String> response = pending.remove(parts[0]);
                if (response == null) {
                    // The JVM itself writes its warnings to stdout.
                    System.err.println(line);
                } else if (parts[1].equals(OK)) {
                    response.complete(parts[2]);
                } else {
                    response.completeExceptionally(new BenchmarkException(parts[2]));
                }
            }
            failPending("has ended");
        } catch (IOException e) {
            failPending("cannot be read: " + e.getMessage());
        }
    }

    private void failPending(String state) {
        BenchmarkException failure = new BenchmarkException("the benchmark's process " + process.pid() + " " + state);
        pending.values().forEach(response -> response.completeExceptionally(failure));
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
