package io.registry.server.cli.naming;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Lists, sets and deletes zones. */
public abstract class ZoneCommand implements Subcommand {

    private static final String PATH = ServiceCommand.PATH + "zone";

    @Mixin
    Format format = new Format();

    @Mixin
    ServerOptions options = new ServerOptions();

    private static String networks(JsonNode zone) {
        return zone.path("networks").values().stream().map(JsonNode::asString).collect(Collectors.joining(","));
    }

    @Command(description = "Lists the zones and their networks.", footer = "registry zone list")
    public static final class ListAll extends ZoneCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            JsonNode zones = options.connect(terminal).call(Call.get(PATH + "/list"));
            format.print(
                    terminal,
                    zones.values(),
                    new Table().column("ZONE", "/name").column("NETWORKS", ZoneCommand::networks));
            return 0;
        }
    }

    @Command(description = "Creates a zone, or replaces its networks.", footer = "registry zone put east 10.1.0.0/16")
    public static final class Put extends ZoneCommand {

        @Parameters(index = "0", paramLabel = "ZONE", description = "Its name.")
        private String name = "";

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "NETWORK", description = "Such as 10.1.0.0/16.")
        private List<String> networks = new ArrayList<>();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            JsonNode zone = options.connectToChange(terminal)
                    .call(Call.of("PUT", PATH).with("name", name).with("networks", String.join(",", networks)));
            format.print(terminal, zone, "zone " + name + " has " + ZoneCommand.networks(zone));
            return 0;
        }
    }

    @Command(description = "Deletes a zone. Exits with 1 if there is none.", footer = "registry zone delete east")
    public static final class Delete extends ZoneCommand {

        @Parameters(paramLabel = "ZONE", description = "Its name.")
        private String name = "";

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            JsonNode deleted = options.connectToChange(terminal)
                    .call(Call.of("DELETE", PATH).with("name", name));
            format.print(terminal, deleted, (deleted.asBoolean(false) ? "deleted zone " : "there is no zone ") + name);
            return deleted.asBoolean(false) ? 0 : 1;
        }
    }
}
