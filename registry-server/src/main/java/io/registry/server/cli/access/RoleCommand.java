package io.registry.server.cli.access;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Manages the roles of users. */
public abstract class RoleCommand extends AccessCommand {

    private static final String PATH = "v3/auth/role";

    static final class Assignment {

        @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
        private String role = "";

        @Parameters(index = "1", paramLabel = "USER", description = "The user.")
        private String user = "";

        Call call(String method) {
            return Call.of(method, PATH).with("role", role).with("username", user);
        }
    }

    @Command(description = "Lists the roles, with their users.", footer = "registry role list")
    public static final class ListAll extends RoleCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            format.print(
                    terminal,
                    rows(options.logIn(terminal), PATH),
                    new Table().column("ROLE", "/role").column("USER", "/username"));
            return 0;
        }
    }

    @Command(
            description = {"Gives a role to a user, and creates the role if it is new.", "Succeeds if the user has it."
            },
            footer = "registry role assign orders-team orders")
    public static final class Assign extends RoleCommand {

        @Mixin
        private Assignment given = new Assignment();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            boolean assigned = isNew(serverToChange(terminal), given.call("POST"), "' already bound to the role '");
            format.print(
                    terminal,
                    result().put("role", given.role).put("username", given.user).put("assigned", assigned),
                    assigned
                            ? "assigned role " + given.role + " to " + given.user
                            : given.user + " has the role " + given.role + " already");
            return 0;
        }
    }

    @Command(description = "Takes a role from a user.", footer = "registry role unassign orders mei")
    public static final class Unassign extends RoleCommand {

        @Mixin
        private Assignment given = new Assignment();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            RemoteServer server = serverToChange(terminal);
            List<String> ending = endingRoles(server, given.user, given.role::equals);
            JsonNode answer = server.call(given.call("DELETE"));
            // The server lets this pass for the sake of scripts, but a person has probably mistyped the name.
            if (answer.asString("").startsWith("nothing was")) {
                throw new CommandFailure(answer.asString());
            }
            format.print(terminal, answer, "took role " + given.role + " from " + given.user);
            ending.forEach(terminal::note);
            return 0;
        }
    }
}
