package io.registry.server.cli;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Credentials;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(
        description = {
            "Prints the problems of a running cluster, worst first.",
            "Exits with 1 if one is worse than a notice, and with 2 if the server could not be asked."
        })
final class StatusCommand implements Subcommand {

    private static final Call PROBLEMS = Call.get("v3/admin/core/state/problems");

    @Mixin
    private ServerOptions options = new ServerOptions();

    @Override
    public boolean printsReport() {
        return true;
    }

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        RemoteServer server = options.connect(terminal);
        JsonNode problems = ask(
                        server,
                        !terminal.variable(ServerOptions.passwordVariable(terminal))
                                .isEmpty())
                .path("data");
        if (!problems.isArray()) {
            throw new CommandFailure(CommandFailure.NO_REGISTRY);
        }
        return show(terminal, server.address(), problems);
    }

    /** A denied call would itself be a problem, so a password that is set goes first. An open server needs no valid one. */
    private static JsonNode ask(RemoteServer server, boolean hasPassword) throws RemoteException, InterruptedException {
        try {
            return server.envelope(PROBLEMS);
        } catch (RemoteException ofLogin) {
            if (!hasPassword || ofLogin.isUnanswered()) {
                throw ofLogin;
            }
            try {
                return server.as(Credentials.NONE).envelope(PROBLEMS);
            } catch (RemoteException e) {
                throw e.isDenial() ? ofLogin : e;
            }
        }
    }

    private static int show(Terminal terminal, String server, JsonNode problems) {
        if (problems.isEmpty()) {
            terminal.print(server + ": nothing is wrong");
            return 0;
        }
        int status = 0;
        for (JsonNode problem : problems) {
            String severity = problem.path("severity").asString("");
            if (!severity.equals("notice")) {
                status = 1;
            }
            String since = Table.time(problem.path("sinceMillis").asLong(0));
            List<String> members = new ArrayList<>();
            problem.path("members").forEach(member -> members.add(member.asString("")));
            terminal.print(severity.toUpperCase(Locale.ROOT) + " since " + since + ", reported by "
                    + String.join(", ", members));
            terminal.print("  " + problem.path("text").asString(""));
            terminal.print("  " + problem.path("advice").asString(""));
        }
        return status;
    }
}
