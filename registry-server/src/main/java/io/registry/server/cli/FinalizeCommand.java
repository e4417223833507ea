package io.registry.server.cli;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(
        description =
                "Ends an upgrade once all members run the new version. Afterwards, versions with a lower feature level cannot open the data.",
        footer = "registry upgrade finalize")
final class FinalizeCommand implements Subcommand {

    @Mixin
    private Format format = new Format();

    @Mixin
    private ServerOptions options = new ServerOptions();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        RemoteServer server = options.logIn(terminal);
        // Reads first, so that the write goes to an address that answers.
        server.call(Call.get("v3/admin/core/cluster/member"));
        JsonNode result = server.call(Call.of("POST", "v3/admin/core/cluster/upgrade/finalize"));
        format.print(
                terminal,
                result,
                "the upgrade is finalized, at feature level " + Json.required(result, "featureLevel"));
        return 0;
    }
}
