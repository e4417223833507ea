package io.registry.server.cli.naming;

import io.registry.server.cli.shell.Durations;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.cli.shell.Workers;
import io.registry.server.remote.Call;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Repeats a read until its answer shows no obstacle. */
record Wait(Duration max) {

    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** {@code obstacle} is what is still in the way, or empty. {@code answer} is missing if the last read failed. */
    record Outcome(String obstacle, JsonNode answer) {

        boolean confirmed() {
            return obstacle.isEmpty();
        }

        ObjectNode json() {
            ObjectNode json = JsonNodeFactory.instance.objectNode().put("confirmed", confirmed());
            return confirmed() ? json : json.put("obstacle", obstacle);
        }
    }

    interface Step {
        /** Waits, and returns the outcome as JSON. */
        ObjectNode run() throws RemoteException, InterruptedException;
    }

    /** Reads the options {@code --wait} and {@code --timeout}; null for no wait. */
    static @Nullable Wait of(boolean waits, String timeout) throws UsageError {
        if (!timeout.isEmpty() && !waits) {
            throw new UsageError("--timeout: has no effect (expected: only with --wait)");
        }
        return waits ? new Wait(Durations.parse("--timeout", timeout.isEmpty() ? "60s" : timeout)) : null;
    }

    /** Prints a result, whose JSON gains the outcome of the wait that follows it, and returns the exit code. */
    static int report(Terminal terminal, Format format, JsonNode result, String line, @Nullable Step wait)
            throws RemoteException, InterruptedException {
        if (!format.isJson()) {
            terminal.print(line);
        }
        ObjectNode outcome = wait == null ? null : wait.run();
        if (format.isJson()) {
            terminal.printJson(outcome == null ? result : result.asObject().set("wait", outcome));
        }
        return outcome == null || outcome.path("confirmed").asBoolean(false) ? 0 : 1;
    }

    Outcome poll(Terminal terminal, RemoteServer server, Call read, RemoteServer.Row<String> obstacle)
            throws RemoteException, InterruptedException {
        long start = terminal.nanos();
        Outcome outcome = ask(server, read, obstacle);
        try (Progress progress = new Progress(terminal, "waiting")) {
            while (!outcome.confirmed()
                    && !max.minusNanos(terminal.nanos() - start).isNegative()) {
                progress.show(outcome.obstacle());
                Workers.pause(INTERVAL);
                outcome = ask(server, read, obstacle);
            }
        }
        return outcome;
    }

    private static Outcome ask(RemoteServer server, Call read, RemoteServer.Row<String> obstacle)
            throws RemoteException, InterruptedException {
        try {
            JsonNode answer = server.call(read);
            return new Outcome(obstacle.read(answer), answer);
        } catch (RemoteException e) {
            if (!e.isTransient()) {
                throw e;
            }
            return new Outcome(String.valueOf(e.getMessage()), MissingNode.getInstance());
        }
    }
}
