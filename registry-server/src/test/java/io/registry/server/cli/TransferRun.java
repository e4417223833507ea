package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A run of {@code import} or {@code export} on a thread of its own. Closing it interrupts it. */
public final class TransferRun implements AutoCloseable {

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final CompletableFuture<Integer> status = new CompletableFuture<>();
    private final Thread thread;

    public TransferRun(String line, String remotePassword) {
        Map<String, String> environment = Map.of(
                ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD, "REGISTRY_REMOTE_PASSWORD", remotePassword);
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(InputStream.nullInputStream(), out, out, environment, Set.of());
        thread = new Thread(() -> status.complete(Commands.run(line.strip().split(" +", -1), terminal)));
        thread.setUncaughtExceptionHandler((same, failure) -> status.completeExceptionally(failure));
        thread.start();
    }

    String output() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    /** Waits for the end, which must have this status, and returns the output. */
    public String ends(int expected) {
        int actual = status.join();
        assertThat(actual).as(output()).isEqualTo(expected);
        return output();
    }

    void awaitOutput(String text) {
        Await.until(text, Duration.ofMinutes(5), () -> {
            boolean ended = status.isDone();
            boolean found = output().contains(text);
            assertThat(found || !ended).as(output()).isTrue();
            return found;
        });
    }

    @Override
    public void close() {
        thread.interrupt();
        status.join();
    }
}
