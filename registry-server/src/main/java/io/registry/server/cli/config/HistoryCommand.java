package io.registry.server.cli.config;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Printable;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(
        description = {
            "Lists the changes of an entry, the newest first, or the entries of a change set.",
            "Exits with 1 if there is no such entry, and no version of it."
        },
        footer = {
            "registry config history -n prod ORDERS/orders.yaml --diff",
            "registry config history -n prod ORDERS/orders.yaml --action promote",
            "registry config history -n prod --set 9f2c4e0a1b7d3c55"
        })
public final class HistoryCommand extends ConfigCommand {

    private static final Map<String, String> CHANGES = Map.of("I", "created", "U", "updated", "D", "deleted");
    private static final Map<String, String> GRAY_CHANGES = Map.of("I", "started", "U", "updated", "D", "ended");

    private static final List<String> ACTIONS = Stream.of(WriteAction.values())
            .filter(each -> each != WriteAction.NONE)
            .map(WriteAction::externalName)
            .toList();

    /** The server's rows also have these under the other names that Nacos gives them. */
    private static final String[] FIELDS = {
        "id",
        "namespaceId",
        "groupName",
        "dataId",
        "grayName",
        "md5",
        "type",
        "appName",
        "srcUser",
        "srcIp",
        "modifyTime",
        "message",
        "changeSetId",
        "changeSetEntries",
        "action"
    };

    @Parameters(arity = "0..1", paramLabel = "ENTRY", description = "DATA-ID, or GROUP/DATA-ID.")
    private String name = "";

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Default: DEFAULT_GROUP.")
    private String group = "";

    @Option(names = "--set", paramLabel = "ID", description = "A change set, instead of ENTRY.")
    private String changeSet = "";

    @Option(
            names = "--action",
            paramLabel = "ACTION",
            description =
                    "Only the changes made by restore (or rollback), undo, rewind, import, clone, promote, stop or widen.")
    private String action = "";

    @Option(names = "--diff", description = "Shows what each change did to the text.")
    private boolean differences;

    @Mixin
    ShowSecrets secrets = new ShowSecrets();

    @Mixin
    Format format = new Format();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        if (changeSet.isEmpty() ? name.isEmpty() : !name.isEmpty() || !group.isEmpty()) {
            throw new UsageError("ENTRY or --set: " + (changeSet.isEmpty() ? "missing" : "both are given")
                    + " (expected: one of them)");
        }
        String wanted = action.equals("rollback") ? WriteAction.RESTORE.externalName() : action;
        if (!wanted.isEmpty() && !ACTIONS.contains(wanted)) {
            throw new UsageError("--action: " + action + " (expected: one of " + String.join(", ", ACTIONS) + ")");
        }
        String within = namespace.get(terminal);
        ConfigKey key = changeSet.isEmpty() ? EntryCommand.parse(within, group, name) : null;
        EntryStore store = store(terminal);
        Versions versions = new Versions(store, secrets.masks(terminal));
        List<Entry> found = key == null
                ? versions.ofChangeSet(within, changeSet)
                : store.client().versions(store.client().place(key));
        if (found.isEmpty() && (key == null || store.read(key) == null)) {
            terminal.note(key == null ? "--set: you may read none of its entries" : EntryCommand.noSuchEntry(key));
            return 1;
        }
        List<JsonNode> rows = new ArrayList<>();
        for (Entry version : found) {
            if (!wanted.isEmpty() && !wanted.equals(version.field("action"))) {
                continue;
            }
            String kind = version.operation();
            ObjectNode row = version.json().asObject().deepCopy().retain(FIELDS).put("opType", kind);
            row.put("change", (version.field("grayName").isEmpty() ? CHANGES : GRAY_CHANGES).getOrDefault(kind, ""));
            if (differences && !Json.text(row, "change").equals("ended")) {
                row.put("diff", versions.difference(key == null ? version : versions.detail(key, version.id()), false));
            }
            rows.add(row);
        }
        if (rows.isEmpty() && !wanted.isEmpty()) {
            terminal.note("none of the " + found.size() + " changes is recorded as " + wanted);
        }
        if (differences && !format.isJson()) {
            rows.forEach(row -> print(terminal, row));
        } else {
            format.print(terminal, rows, table(rows));
        }
        return 0;
    }

    private Table table(List<JsonNode> rows) {
        Table table = new Table()
                .column("VERSION", "/id")
                .timeColumn("TIME", "/modifyTime")
                .column("CHANGE", HistoryCommand::change);
        if (!changeSet.isEmpty()) {
            table.column("ENTRY", row -> new Entry(row).name());
        } else if (rows.stream().anyMatch(row -> row.has("changeSetId"))) {
            table.column("CHANGE SET", HistoryCommand::changeSet);
        }
        return table.column("USER", "/srcUser").column("ADDRESS", "/srcIp").column("MESSAGE", HistoryCommand::message);
    }

    private static void print(Terminal terminal, JsonNode row) {
        terminal.print(Stream.of(
                        "version " + Json.text(row, "id"),
                        Table.time(row.path("modifyTime").asLong(0)),
                        change(row),
                        changeSet(row),
                        Json.text(row, "srcUser"),
                        message(row))
                .filter(cell -> !cell.isEmpty())
                .collect(Collectors.joining("  ")));
        terminal.out().print(Printable.text(Json.text(row, "diff")));
    }

    private static String change(JsonNode row) {
        String release = Json.text(row, "grayName");
        return (release.isEmpty() ? "" : "gray " + release + " ")
                + Json.text(row, "change")
                + (row.has("action") ? " (" + Json.text(row, "action") + ")" : "");
    }

    private static String changeSet(JsonNode row) {
        int entries = row.path("changeSetEntries").asInt(0);
        return Json.text(row, "changeSetId") + (entries > 1 ? " (" + entries + " entries)" : "");
    }

    private static String message(JsonNode row) {
        return Json.text(row, "message").lines().findFirst().orElse("");
    }
}
