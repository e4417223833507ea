package io.registry.server.cli;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import java.io.IOException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(
        description = {
            "Shows which applications run which version of a client, on all members.",
            "Lists those that use a service or an entry that you may read. Exits with 1 if there is none."
        },
        footer = "registry clients -n prod")
final class ClientsCommand implements Subcommand {

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "ID",
            description = "Default: all, whatever the context or a variable names.")
    private String namespace = "";

    @Mixin
    private Format format = new Format();

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        JsonNode answer = server.connect(terminal)
                .envelope(Call.get("v3/admin/core/clients").with("namespaceId", namespace));
        JsonNode rows = answer.path("data");
        if (!rows.isArray()) {
            throw new CommandFailure(CommandFailure.NO_REGISTRY);
        }
        format.print(
                terminal,
                rows.values(),
                new Table()
                        .column("APPLICATION", "/application")
                        .column("VERSION", "/version")
                        .column("PROTOCOL", "/protocol")
                        .column("COUNT", "/count")
                        .column(
                                "FIRST ADDRESSES",
                                row -> row.path("addresses")
                                        .valueStream()
                                        .limit(3)
                                        .map(JsonNode::asString)
                                        .collect(Collectors.joining(","))));
        CommandFailure.requireAllMembers(answer);
        return rows.isEmpty() ? 1 : 0;
    }
}
