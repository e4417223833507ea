package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(
        description = {
            "Lists the entries of all namespaces that the cluster has lost, and of which applications had a content.",
            "Exits with 1 if there are any."
        },
        footer = {"registry config lost", "registry config lost --accept"})
public final class LostCommand implements Subcommand {

    private static final String PATH = ConfigClient.V3 + "/lost";

    @Option(names = "--accept", description = "Gives them all up: applications get what is stored, or nothing.")
    private boolean accepts;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    Format format = new Format();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        RemoteServer remote = server.connect(terminal);
        List<JsonNode> lost = list(remote);
        if (!accepts) {
            format.print(
                    terminal,
                    lost,
                    new Table()
                            .column("NAMESPACE", "/namespaceId")
                            .column("GROUP", "/groupName")
                            .column("DATA ID", "/dataId")
                            .column(
                                    "STORED",
                                    row -> row.path("absent").asBoolean() ? "nothing" : "the backup's content")
                            .timeColumn("SINCE", "/sinceMillis"));
            return lost.isEmpty() ? 0 : 1;
        }
        if (!lost.isEmpty()
                && terminal.attached().contains(Terminal.Channel.IN)
                && !terminal.confirm("Erase the applications' last copies of " + lost.size() + " entries at "
                        + remote.address() + "?")) {
            throw new CommandFailure("not confirmed; nothing was changed");
        }
        JsonNode done = remote.call(Call.of("DELETE", PATH));
        format.print(terminal, done, "accepted the loss of " + done.path("entries") + " entries");
        return 0;
    }

    private static List<JsonNode> list(RemoteServer remote) throws RemoteException, InterruptedException {
        return remote.call(Call.get(PATH)).path("entries").valueStream().toList();
    }

    /** Returns false for a server that does not tell. */
    static boolean isLost(RemoteServer remote, ConfigKey key) throws InterruptedException {
        try {
            return list(remote.withoutPrompt()).stream()
                    .anyMatch(row -> key.equals(new ConfigKey(
                            Json.text(row, "namespaceId"), Json.text(row, "groupName"), Json.text(row, "dataId"))));
        } catch (RemoteException e) {
            return false;
        }
    }
}
