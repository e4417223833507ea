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
import io.registry.server.syntax.Masks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

@Command(
        description = {
            "Shows the entries and keys that one of two namespaces lacks, and the values that differ.",
            "Reads the base texts of properties, YAML and JSON by key. Exits with 1 if there is a difference."
        },
        footer = {
            "registry config compare staging prod -g ORDERS",
            "registry config compare shop shop -g DEV --other-group PROD",
            "registry config compare shop shop \"*-dev.yaml\" --other-name \"*-prod.yaml\""
        })
public final class CompareCommand implements Subcommand {

    /** The server gives up on each slow text only after seconds. */
    private static final Duration PART_MAX = Duration.ofMinutes(1);

    @Parameters(index = "0", paramLabel = "NAMESPACE", description = "An id.")
    private String here = "";

    @Parameters(
            index = "1",
            paramLabel = "OTHER",
            description = "The id of the other side's namespace, which may be the same.")
    private String there = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "PATTERN", description = ListCommand.PATTERN)
    private String pattern = "";

    @Mixin
    private ConfigCommand.OnlyGroup group = new ConfigCommand.OnlyGroup();

    @Option(
            names = "--other-group",
            paramLabel = "GROUP",
            description = "Pairs the entries of --group with those of this group.")
    private String otherGroup = "";

    @Option(
            names = "--other-name",
            paramLabel = "PATTERN",
            description = "Pairs the entries of PATTERN with these. Its * stands for the same text.")
    private String otherName = "";

    @Mixin
    private ShowSecrets secrets = new ShowSecrets();

    @Mixin
    private Format format = new Format();

    @Mixin
    private ServerOptions server = new ServerOptions();

    private int differing;

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        boolean renamed = !(otherGroup.isEmpty() || otherGroup.equals(group.name))
                || !(otherName.isEmpty() || otherName.equals(pattern));
        if (!renamed && ConfigNames.namespace("NAMESPACE", here).equals(ConfigNames.namespace("OTHER", there))) {
            throw new UsageError("OTHER: " + there + " (expected: another namespace, --other-group or --other-name)");
        }
        if ((!otherGroup.isEmpty() && group.name.isEmpty()) || (!otherName.isEmpty() && pattern.isEmpty())) {
            throw new UsageError(
                    "--group or PATTERN: missing (expected: --group with --other-group, and PATTERN with --other-name)");
        }
        Call call = Call.get(ConfigClient.V3 + (renamed ? "/compare/pairs" : "/compare/keys"))
                .withTimeout(PART_MAX)
                .with(Map.of("otherGroupName", otherGroup, "otherDataId", otherName))
                .with(Map.of(
                        "namespaceId", here, "otherNamespaceId", there, "groupName", group.name, "dataId", pattern))
                .with("generated", false)
                .with("consistent", true)
                .with("showSecrets", secrets.areShown());
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        Progress progress = new Progress(terminal, "comparing");
        RemoteServer remote = server.connect(terminal);
        Scans.Totals totals = Scans.follow(remote, call, progress, row -> {
            differing++;
            if (secrets.masks(terminal) == Masks.LOG) {
                row.path("keys").forEach(key -> maskForLog(Json.text(row, "dataId"), key));
            }
            if (format.isJson()) {
                json.add(row);
            } else {
                show(progress, row);
            }
        });
        int entries = totals.entries();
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
        if (totals.notCompared() > 0) {
            terminal.note("not compared, since you may read them in only one namespace: " + totals.notCompared());
        }
        return differing == 0 ? 0 : 1;
    }

    /** The server masks for a screen. */
    private static void maskForLog(String dataId, JsonNode key) {
        for (String side : List.of("here", "there")) {
            if (key.has(side)) {
                key.asObject().put(side, Masks.LOG.value(dataId, Json.text(key, "key"), Json.text(key, side)));
            }
        }
    }

    private void show(Progress out, JsonNode row) {
        String name = new Entry(row).name();
        String other = row.path("otherGroupName").asString(Json.text(row, "groupName")) + "/"
                + row.path("otherDataId").asString(Json.text(row, "dataId"));
        String left = place(here, group.name, pattern);
        String right = place(there, otherGroup, otherName);
        String state = Json.text(row, "state");
        if (!state.equals("different")) {
            out.print(state.equals("onlyHere") ? name + ": only in " + left : other + ": only in " + right);
            return;
        }
        out.print((other.equals(name) ? name : name + " and " + other)
                + (row.has("keys") ? "" : ": the texts differ, and cannot be read by key"));
        for (JsonNode key : row.path("keys")) {
            out.print("  " + Json.text(key, "key") + ": " + side(key, "here", left) + ", " + side(key, "there", right));
        }
        if (row.path("omitted").asInt(0) > 0) {
            out.print("  and " + row.path("omitted").asInt(0) + " more keys");
        }
    }

    /** Names a side by what tells it from the other. */
    private String place(String namespace, String ownGroup, String ownPattern) {
        return !here.equals(there)
                ? namespace
                : otherGroup.isEmpty() || otherGroup.equals(group.name) ? ownPattern : ownGroup;
    }

    private static String side(JsonNode key, String field, String place) {
        String value = Json.text(key, field).replace("\n", "\\n");
        return (!key.has(field) ? "missing" : value.isEmpty() ? "empty" : value) + " in " + place;
    }
}
