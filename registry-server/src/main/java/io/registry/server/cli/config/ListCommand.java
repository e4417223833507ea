package io.registry.server.cli.config;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Entry;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(description = "Lists the entries of a namespace.")
public final class ListCommand extends ConfigCommand {

    @Parameters(arity = "0..1", paramLabel = "PATTERN", description = "Only these data ids; * matches any text.")
    private String pattern = "";

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Only this group.")
    private String group = "";

    @Mixin
    Format format = new Format();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        ConfigClient client = store(terminal).client();
        Call call = client.listing(namespace.get(terminal)).with(Map.of("dataId", pattern, "groupName", group));
        format.print(
                terminal,
                client.server().list(call, row -> row, row -> new Entry(row).name()),
                new Table()
                        .column("GROUP", "/groupName")
                        .column("DATA ID", "/dataId")
                        .column("TYPE", "/type")
                        .timeColumn("CHANGED", "/modifyTime")
                        .column("DESCRIPTION", "/desc"));
        return 0;
    }
}
