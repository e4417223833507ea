package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Durations;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.cli.shell.Workers;
import io.registry.server.core.push.Rereads;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The options {@code --wait} and {@code --timeout}: waits until the listeners have shown what they make of a change.
 *
 * <p>A long poll outlives its process by up to 30 s. A process that restarts at the same address within the wait counts
 * as present.
 */
final class ChangeWait {

    private static final Duration GAP = Duration.ofMillis(150);
    private static final Duration INTERVAL = Duration.ofMillis(400);

    /** Each costs a call. */
    private static final int WAYS_BACK_MAX = 20;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(names = "--wait", description = "Waits for the listeners. Exits with 1 unless all take the text.")
    private boolean waits;

    @Option(names = "--timeout", paramLabel = "TIME", description = "Of the wait. Default: 60s.")
    private String timeout = "";

    private final List<ListenerWatch> texts = new ArrayList<>();
    private String wayBack = "";
    private Duration max = Duration.ZERO;

    boolean isOn() {
        return waits;
    }

    /** Call it first. */
    void check(boolean dryRun) throws UsageError {
        if (!timeout.isEmpty() && !waits) {
            throw new UsageError("--timeout: has no effect (expected: only with --wait)");
        }
        if (waits && dryRun) {
            throw new UsageError("--wait: has no effect (expected: only without --dry-run)");
        }
        max = Durations.parse("--timeout", timeout.isEmpty() ? "60s" : timeout);
    }

    /** Notes who listens. Call it before the write, which may end some of them. */
    void expect(List<ListenerWatch> changed) throws RemoteException, InterruptedException {
        if (!waits) {
            return;
        }
        texts.addAll(changed);
        for (int read = 0; read < ListenerWatch.READS; read++) {
            Workers.pause(read == 0 ? Duration.ZERO : GAP);
            ListenerWatch.readBefore(texts);
        }
    }

    /** Names the command that takes all of the change back. Without one, each text has its own. */
    void goBackWith(String command) {
        wayBack = command;
    }

    /** Returns the exit code. Takes nothing back. {@code named} puts the entry's name before each line. */
    int await(Terminal terminal, boolean named) throws IOException, InterruptedException {
        return await(terminal, named, JsonNodeFactory.instance.objectNode());
    }

    /** Also adds the outcome to a result, as its field {@code wait}. */
    int await(Terminal terminal, boolean named, ObjectNode result) throws IOException, InterruptedException {
        if (!waits) {
            return 0;
        }
        try {
            boolean settled = observe(
                    terminal,
                    texts.stream().filter(ListenerWatch::mayHaveListeners).toList());
            return report(terminal, named, settled, result.putObject("wait"));
        } catch (RemoteException e) {
            throw new CommandFailure("the change was made, but the wait has failed: " + CommandFailure.ofCall(e));
        }
    }

    /** Prints a line and waits, or waits and prints the result as JSON. Returns the exit code. */
    int report(Terminal terminal, Format format, ObjectNode result, String line, boolean named)
            throws IOException, InterruptedException {
        if (!format.isJson()) {
            terminal.print(line);
        }
        try {
            return await(terminal, named, result);
        } finally {
            if (format.isJson()) {
                terminal.printJson(result);
            }
        }
    }

    /** Returns false if the time runs out. */
    private boolean observe(Terminal terminal, List<ListenerWatch> heard) throws IOException, InterruptedException {
        long start = terminal.nanos();
        ListenerWatch.written(heard);
        // When all listeners first had their texts.
        Duration delivered = null;
        int clearRounds = 0;
        try (Progress progress = new Progress(terminal, "waiting")) {
            while (!heard.isEmpty()) {
                ListenerWatch.readAfter(heard);
                Duration now = Duration.ofNanos(terminal.nanos() - start);
                String obstacle = heard.stream()
                        .map(ListenerWatch::obstacle)
                        .filter(each -> !each.isEmpty())
                        .findFirst()
                        .orElse("");
                // An application may reject one text until another one arrives, so a single round proves nothing.
                clearRounds = obstacle.isEmpty() ? clearRounds + 1 : 0;
                if (delivered == null && obstacle.isEmpty()) {
                    delivered = now;
                }
                boolean observed = heard.stream().noneMatch(ListenerWatch::needsObservation)
                        || delivered != null && now.minus(delivered).compareTo(Rereads.EVIDENT_AFTER) >= 0;
                boolean late = now.compareTo(max) >= 0;
                if (observed && clearRounds >= (late ? 1 : ListenerWatch.READS)) {
                    return true;
                }
                if (late) {
                    return false;
                }
                progress.show(obstacle.isEmpty() ? "to see whether a refresh fails" : obstacle);
                Workers.pause(INTERVAL);
            }
        }
        return true;
    }

    private int report(Terminal terminal, boolean named, boolean settled, ObjectNode json)
            throws RemoteException, InterruptedException {
        texts.forEach(text -> text.report(terminal, named));
        texts.stream().flatMap(ListenerWatch::limits).distinct().forEach(terminal::note);
        if (!settled && texts.stream().allMatch(text -> text.obstacle().isEmpty())) {
            terminal.note("timed out: a listener that has only received a text is watched for "
                    + Rereads.EVIDENT_AFTER.toSeconds() + " s (expected: a longer --timeout)");
        }
        boolean taken = settled && texts.stream().noneMatch(text -> text.hasFailed() || text.unreached() > 0);
        ArrayNode entries = json.put("taken", taken).put("timedOut", !settled).putArray("entries");
        texts.forEach(text -> text.describe(entries.addObject()));
        ArrayNode commands = json.putArray("goBack");
        for (String command : waysBack(terminal, named)) {
            terminal.note("to go back: " + command);
            commands.add(command);
        }
        return taken ? 0 : 1;
    }

    private Set<String> waysBack(Terminal terminal, boolean ofMany) throws RemoteException, InterruptedException {
        ConfigCommand command = (ConfigCommand) Objects.requireNonNull(spec).userObject();
        Set<String> commands = new LinkedHashSet<>();
        int asked = 0;
        for (ListenerWatch text : texts) {
            if (!text.hasFailed() && text.obstacle().isEmpty()) {
                continue;
            }
            if (!wayBack.isEmpty() && text.isChanged()) {
                commands.add(wayBack);
            } else if (asked++ < WAYS_BACK_MAX) {
                List<String> words = text.wayBack(ofMany);
                if (!words.isEmpty()) {
                    commands.add(command.server.command(terminal, command.namespace, words.toArray(String[]::new)));
                }
            }
        }
        return commands;
    }
}
