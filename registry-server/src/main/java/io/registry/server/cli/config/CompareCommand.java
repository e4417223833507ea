package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.NamespaceOption;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

@Command(
        description = {
            "Shows the entries and keys that one of two namespaces lacks, and the values that differ.",
            "Reads the base texts of properties, YAML and JSON by key. Exits with 1 if there is a difference."
        },
        footer = "registry config compare staging prod -g ORDERS")
public final class CompareCommand implements Subcommand {

    @Parameters(index = "0", paramLabel = "NAMESPACE", description = "An id.")
    private String here = "";

    @Parameters(index = "1", paramLabel = "OTHER", description = "The id of another namespace of this server.")
    private String there = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "PATTERN", description = ListCommand.PATTERN)
    private String pattern = "";

    @Mixin
    private ConfigCommand.OnlyGroup group = new ConfigCommand.OnlyGroup();

    @Mixin
    private ShowSecrets secrets = new ShowSecrets();

    @Mixin
    private Format format = new Format();

    @Mixin
    private ServerOptions server = new ServerOptions();

    private int differing;

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        if (ConfigNames.namespace("NAMESPACE", here).equals(ConfigNames.namespace("OTHER", there))) {
            throw new UsageError("OTHER: " + there + " (expected: another namespace)");
        }
        Call call = Call.get(ConfigClient.V3 + "/compare/keys")
                .with(Map.of(
                        "namespaceId", here, "otherNamespaceId", there, "groupName", group.name, "dataId", pattern))
                .with("generated", false)
                .with("consistent", true)
                .with("showSecrets", secrets.areShown());
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        Progress progress = new Progress(terminal, "comparing");
        RemoteServer remote = server.connect(terminal);
        int entries = Scans.follow(remote, call, progress, row -> {
            differing++;
            if (format.isJson()) {
                json.add(row);
            } else {
                show(progress, row);
            }
        });
        if (entries == 0) {
            throw new CommandFailure("nothing to compare in " + here + " and " + there
                    + " (expected: entries that you may read in both)");
        }
        for (String id : differing == entries ? List.of(here, there) : List.<String>of()) {
            if (NamespaceOption.isAbsent(terminal, remote, ConfigNames.namespace("NAMESPACE", id))) {
                return ERROR;
            }
        }
        if (format.isJson()) {
            terminal.printJson(json);
        }
        terminal.note(differing + " of " + entries + " entries differ");
        return differing == 0 ? 0 : 1;
    }

    private void show(Progress out, JsonNode row) {
        String name = new Entry(row).name();
        String state = Json.text(row, "state");
        if (!state.equals("different")) {
            out.print(name + ": only in " + (state.equals("onlyHere") ? here : there));
            return;
        }
        out.print(name + (row.has("keys") ? "" : ": the texts differ, and cannot be read by key"));
        for (JsonNode key : row.path("keys")) {
            out.print("  " + Json.text(key, "key") + ": " + side(key, "here", here) + ", " + side(key, "there", there));
        }
        if (row.path("omitted").asInt(0) > 0) {
            out.print("  and " + row.path("omitted").asInt(0) + " more keys");
        }
    }

    private static String side(JsonNode key, String field, String namespace) {
        String value = Json.text(key, field).replace("\n", "\\n");
        return (!key.has(field) ? "missing" : value.isEmpty() ? "empty" : value) + " in " + namespace;
    }
}
