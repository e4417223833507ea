package io.registry.server.cli;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.remote.Call;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(description = "Lists the members of the cluster.", footer = "registry members --context prod")
final class MembersCommand implements Subcommand {

    static final Call SUMMARY = Call.get("v3/admin/core/state/summary");

    @Mixin
    Format format = new Format();

    @Mixin
    ServerOptions server = new ServerOptions();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        JsonNode members = server.connect(terminal).call(SUMMARY).path("members");
        if (!members.isArray()) {
            throw new CommandFailure(CommandFailure.NO_REGISTRY);
        }
        Table table = new Table()
                .column("ADDRESS", "/address")
                .column("ID", "/id")
                .column("ROLE", row -> row.path("leader").asBoolean(false) ? "leader" : "follower")
                .column("STATUS", row -> row.at("/figures/status").asString("no answer"))
                .column("CONNECTIONS", "/figures/connections")
                .column("VERSION", "/figures/version")
                .timeColumn("STARTED", "/figures/startedMillis");
        if (Upgrade.isUnderWay(members.values())) {
            table.column("WAY BACK", MembersCommand::wayBack);
        }
        format.print(terminal, members.values(), table);
        return 0;
    }

    /** Tells whether the previous release can open a member's data; the empty text if the member does not say. */
    private static String wayBack(JsonNode member) {
        JsonNode level = member.at("/figures/featureLevel");
        return !level.isInt() ? "" : level.asInt() > FeatureLevel.BASELINE ? "closed" : "open";
    }
}
