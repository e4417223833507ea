package io.registry.server.cli.naming;

import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.cli.shell.Workers;
import io.registry.server.diagnostics.SickInstance;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(
        description = {"Lists the instances of a service.", "Exits with 1 if there is no such service."},
        footer = "registry instances -n prod stock --watch")
public final class InstancesCommand extends ServiceCommand {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Option(names = "--watch", description = "Looks every second, and prints the list again if it has changed.")
    private boolean watch;

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        RemoteServer server = options.connect(terminal);
        List<JsonNode> shown = instances(terminal, server);
        if (shown.isEmpty() && isAbsent(terminal, server) && !watch) {
            return 1;
        }
        show(terminal, shown);
        boolean failing = false;
        while (watch && !terminal.out().checkError()) {
            Workers.pause(INTERVAL);
            try {
                List<JsonNode> now = instances(terminal, server);
                if (failing || !now.equals(shown)) {
                    show(terminal, now);
                }
                shown = now;
                failing = false;
            } catch (RemoteException e) {
                if (!e.isTransient()) {
                    throw e;
                }
                if (!failing) {
                    terminal.note(terminal.timeOfDay() + " " + e.getMessage() + "; trying again");
                }
                failing = true;
            }
        }
        return 0;
    }

    private void show(Terminal terminal, List<JsonNode> rows) {
        if (watch && !format.isJson()) {
            terminal.print("--- " + terminal.timeOfDay());
        }
        Table table = new Table()
                .column("ADDRESS", row -> Address.of(row).toString())
                .column("CLUSTER", "/clusterName")
                .column("STATE", InstancesCommand::state)
                .column("WEIGHT", "/shown/weight");
        if (rows.stream().anyMatch(row -> row.hasNonNull("sick"))) {
            table.column("CAUSE", InstancesCommand::cause);
        }
        format.print(
                terminal,
                rows,
                table.column(
                        "METADATA",
                        row -> Json.texts(row.at("/shown/metadata")).entrySet().stream()
                                .map(Object::toString)
                                .collect(Collectors.joining(","))));
    }

    private static String state(JsonNode row) {
        String state = row.path("state").asString("");
        return state.equals("serving") && row.hasNonNull("sick") ? "avoided" : state;
    }

    private static String cause(JsonNode row) {
        if (!row.hasNonNull("sick")) {
            return "";
        }
        String cause = row.at("/sick/cause").asString("");
        int consumers = row.at("/sick/consumers").asInt(0);
        String source = row.at("/sick/source").asString("");
        String text = Stream.of(SickInstance.Source.values())
                .filter(known -> known.toString().equals(source))
                .map(known -> new SickInstance.Diagnosis(known, cause, consumers).inEnglish())
                .findAny()
                .orElse(cause);
        return row.path("stillListed").asBoolean(false) ? text + "; still listed, because no other one serves" : text;
    }
}
