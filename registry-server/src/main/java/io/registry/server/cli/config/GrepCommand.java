package io.registry.server.cli.config;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.syntax.Masks;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

@Command(
        description = {
            "Prints the lines that mention a text, in all entries and gray releases that you may read.",
            "Exits with 1 if there is none."
        },
        footer = "registry config grep pg-prod-1")
public final class GrepCommand implements Subcommand {

    @Parameters(paramLabel = "TEXT", description = "In any case; * matches any text.")
    private String text = "";

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "ID",
            description = "Default: all, whatever the context or a variable names.")
    private String namespace = "*";

    @Mixin
    private ConfigCommand.OnlyGroup group = new ConfigCommand.OnlyGroup();

    @Mixin
    private ShowSecrets secrets = new ShowSecrets();

    @Mixin
    private Format format = new Format();

    @Mixin
    private ServerOptions server = new ServerOptions();

    private boolean found;

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        Call call = Call.get(ConfigClient.V3 + "/grep")
                .with("text", text)
                .with("namespaceId", namespace)
                .with("groupName", group.name)
                .with("showSecrets", secrets.areShown());
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        Progress progress = new Progress(terminal, "searching");
        Scans.Totals totals = Scans.follow(server.connect(terminal), call, progress, row -> {
            progress.close();
            show(terminal, row, json);
        });
        if (format.isJson()) {
            terminal.printJson(json);
        }
        if (!found) {
            terminal.note("no line mentions it; entries that you may read there: " + totals.entries());
        }
        return found ? 0 : 1;
    }

    private void show(Terminal terminal, JsonNode row, ArrayNode json) {
        String release = Json.text(row, "grayName");
        String name = Json.text(row, "namespaceId") + "/" + new Entry(row).name()
                + (release.isEmpty() ? "" : " (gray release " + release + ")");
        if (row.has("encrypted")) {
            terminal.note(name + ": not searched, since the server cannot decrypt it");
            return;
        }
        found = true;
        // The server masks for a screen.
        if (secrets.masks(terminal) == Masks.LOG) {
            row.path("lines")
                    .forEach(line -> line.asObject()
                            .put("text", Masks.LOG.content(Json.text(row, "dataId"), Json.text(line, "text"))));
        }
        if (format.isJson()) {
            json.add(row);
        } else {
            row.path("lines")
                    .forEach(line ->
                            terminal.print(name + ":" + line.path("number").asInt(0) + ": "
                                    + Json.text(line, "text").replace('\t', ' ').strip()));
        }
        if (row.path("omitted").asInt(0) > 0) {
            terminal.note(name + ": " + row.path("omitted").asInt(0) + " more lines are not shown");
        }
    }
}
