package io.registry.server.cli.config;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(
        description = {"Lists the entries of a namespace.", "Exits with 1 if there is no such namespace."},
        footer = {"registry config list -n prod -g ORDERS", "registry config list -n prod --no-listeners"})
public final class ListCommand extends ConfigCommand {

    static final String PATTERN = "Only these data ids; * matches any text.";

    @Parameters(arity = "0..1", paramLabel = "PATTERN", description = PATTERN)
    private String pattern = "";

    @Mixin
    private OnlyGroup group = new OnlyGroup();

    @Option(names = "--no-listeners", description = "Only those to which no client listens now, on any member.")
    private boolean unlistened;

    @Mixin
    Format format = new Format();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        ConfigClient client = store(terminal).client();
        Call call = client.listing(namespace.get(terminal)).with(Map.of("dataId", pattern, "groupName", group.name));
        List<JsonNode> rows = new ArrayList<>();
        if (unlistened) {
            Call scan = Call.get(ConfigClient.V3 + "/unlistened").with(call.params());
            int entries = Scans.follow(client.server(), scan, new Progress(terminal, "asking the members"), rows::add)
                    .entries();
            terminal.note(
                    rows.size() + " of " + entries + " entries have no listener now. They may still be read, as by"
                            + " a job, a stopped application, or one that reads only at its start");
        } else {
            rows.addAll(client.server().list(call, row -> row, row -> new Entry(row).name()));
        }
        if (rows.isEmpty() && namespace.isAbsent(terminal, client.server())) {
            return 1;
        }
        format.print(
                terminal,
                rows,
                new Table()
                        .column("GROUP", "/groupName")
                        .column("DATA ID", "/dataId")
                        .column("TYPE", "/type")
                        .timeColumn("CHANGED", "/modifyTime")
                        .column("DESCRIPTION", "/desc"));
        return 0;
    }
}
