package io.registry.server.testkit.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A Linux host with one terminal of root. It has namespaces of its own, and a root directory that keeps all changes in
 * memory, so its commands can add users and install files without touching this machine. Its network reaches only the
 * hosts that it is connected to. A script stands in for {@code systemctl}.
 *
 * <p>The terminal is the host's first process. So all of the host ends with it, also if this JVM is killed.
 *
 * <p>Threading: for one test thread.
 */
public final class VirtualHost implements AutoCloseable {

    /** Where the host sees {@link #exchange()}. */
    public static final String EXCHANGE = "/exchange";

    private static final Path SCRIPTS = Path.of("src/test/resources/hosts").toAbsolutePath();
    private static final List<String> UNSHARE =
            List.of("unshare", "--mount", "--net", "--pid", "--uts", "--ipc", "--fork", "--kill-child");
    private static final Duration COMMANDS_MAX = Duration.ofMinutes(10);

    /** Whether every command has succeeded, and what they have printed to both streams. */
    public record Result(boolean succeeded, String output) {}

    private final Path directory;
    private final Process process;
    private final Writer keyboard;
    private final BufferedReader screen;

    private VirtualHost(Path directory, Process process) {
        this.directory = directory;
        this.process = process;
        this.keyboard = process.outputWriter(UTF_8);
        this.screen = process.inputReader(UTF_8);
    }

    /** Skips the test if this process may not make such hosts. */
    public static void assumePossible() {
        String refusal = Commands.refusal("unshare", "--mount", "--net", "grep", "-q", "overlay", "/proc/filesystems");
        assumeTrue(refusal.isEmpty(), "needs root, namespaces and overlayfs: " + refusal);
    }

    /** Starts a host that is connected to nothing, with a new directory for its exchange. */
    public static VirtualHost start(Path directory) throws IOException {
        Files.createDirectories(directory.resolve("layer"));
        Files.createDirectories(directory.resolve("exchange"));
        ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
        builder.command().addAll(UNSHARE);
        builder.command()
                .addAll(List.of(
                        "bash",
                        SCRIPTS.resolve("boot").toString(),
                        directory.toAbsolutePath().toString(),
                        System.getProperty("java.home")));
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        builder.environment().put("HOME", "/root");
        VirtualHost host = new VirtualHost(directory, builder.start());
        try {
            assertThat(host.type("set -Eo pipefail; trap 'failed=true' ERR; echo booted"))
                    .isEqualTo("booted");
            host.install(SCRIPTS.resolve("systemctl"), "/usr/local/bin/systemctl");
            // As in other tests, the optimizing compiler would only take the CPU from many short-lived JVMs.
            host.run("""
                    rm -f /usr/local/bin/java
                    printf '#!/bin/sh\\nexec /usr/local/java/bin/java -XX:TieredStopAtLevel=1 "$@"\\n' > /usr/local/bin/java
                    chmod 755 /usr/local/bin/java""");
            return host;
        } catch (RuntimeException | Error e) {
            host.close();
            throw e;
        }
    }

    /** Makes this host a switch, whose card {@code switch} sees all traffic between the connected hosts. */
    public void becomeSwitch() {
        run("ip link add switch type bridge; ip link set switch up");
    }

    /** Connects another host to this switch, with an address in a network of 24 bits. */
    public void connect(VirtualHost other, String address) {
        String port = "port" + address.substring(address.lastIndexOf('.') + 1);
        String cable = "ip link add %s netns %d type veth peer name eth0 netns %d"
                .formatted(port, process.pid(), other.process.pid());
        Commands.run(cable.split(" "));
        run("ip link set " + port + " master switch up");
        other.run("ip address add " + address + "/24 dev eth0; ip link set eth0 up");
    }

    /** Returns the only directory that the host shares with this machine. It has the logs of the services. */
    public Path exchange() {
        return directory.resolve("exchange");
    }

    /** Copies a file of this machine to the host, where everybody may read and run it. */
    public void install(Path file, String target) {
        try {
            Files.copy(file, exchange().resolve("file"), StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run("install -D " + EXCHANGE + "/file " + target + "; rm " + EXCHANGE + "/file");
    }

    /** Runs commands that must all succeed, and returns their output. */
    public String run(String commands) {
        Result result = attempt(commands);
        assertThat(result.succeeded())
                .withFailMessage("on %s:%n%s%nfailed with:%n%s", this, commands, result.output())
                .isTrue();
        return result.output();
    }

    /** Runs commands in the terminal, which keeps their variables, functions and working directory. */
    public Result attempt(String commands) {
        try {
            Path output = exchange().resolve("output");
            Files.writeString(exchange().resolve("commands"), commands + "\n");
            String failed = type(
                    "failed=false; . %1$s/commands < /dev/null > %1$s/output 2>&1; echo $failed".formatted(EXCHANGE));
            assertThat(failed).as("the answer of %s to %s", this, commands).isIn("true", "false");
            String printed = new String(Files.readAllBytes(output), UTF_8);
            // A job in the background may still have it open.
            Files.delete(output);
            return new Result(failed.equals("false"), printed.strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String type(String line) throws IOException {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        var unused = answered.orTimeout(COMMANDS_MAX.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(timeout -> {
                    close();
                    return null;
                });
        try {
            keyboard.write(line + "\n");
            keyboard.flush();
            String answer = screen.readLine();
            return answer == null ? "the host has ended, or was ended after " + COMMANDS_MAX : answer;
        } finally {
            answered.complete(null);
        }
    }

    @Override
    public void close() {
        process.children().forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    @Override
    public String toString() {
        return String.valueOf(directory.getFileName());
    }
}
