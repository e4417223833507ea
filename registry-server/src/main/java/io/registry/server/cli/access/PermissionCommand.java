package io.registry.server.cli.access;

import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccountChecks;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Manages the permissions of roles. */
public abstract class PermissionCommand extends AccessCommand {

    private static final String PATH = "v3/auth/permission";

    /** One action of a role, on several resources. */
    static final class Permissions {

        @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
        private String role = "";

        @Parameters(
                index = "1",
                paramLabel = "ACTION",
                description = "r, w, rw, or verbs such as discover, register and operate, with commas between them.")
        private String action = "";

        @Parameters(
                index = "2..*",
                arity = "1..*",
                paramLabel = "RESOURCE",
                description =
                        "NAMESPACE:GROUP:naming/SERVICE or NAMESPACE:GROUP:config/DATA_ID; * stands for any text.")
        private List<String> resources = List.of();

        Call call(String method, String resource) {
            return Call.of(method, PATH)
                    .with("role", role)
                    .with("action", action)
                    .with("resource", resource);
        }

        /** Prints a line for each resource when it is done, or one document at the end. */
        void change(Terminal terminal, Format format, RemoteServer server, String method, String line)
                throws IOException, InterruptedException {
            ObjectNode result = result().put("role", role).put("action", action);
            ArrayNode done = result.putArray("resources");
            for (String resource : new LinkedHashSet<>(resources)) {
                server.call(call(method, resource));
                done.add(resource);
                if (!format.isJson()) {
                    terminal.print(line.formatted(action, resource, role));
                }
            }
            if (format.isJson()) {
                terminal.printJson(result);
            }
        }
    }

    @Command(description = "Lists the permissions of all roles.", footer = "registry permission list")
    public static final class ListAll extends PermissionCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            format.print(
                    terminal,
                    rows(options.logIn(terminal), PATH),
                    new Table()
                            .column("ROLE", "/role")
                            .column("ACTION", "/action")
                            .column("RESOURCE", "/resource"));
            return 0;
        }
    }

    @Command(
            description = {"Allows a role an action on resources.", "Succeeds if the role has the permission."},
            footer = "registry permission grant orders-team rw \"prod:ORDERS:config/*\" \"prod:*:naming/orders\"")
    public static final class Grant extends PermissionCommand {

        @Mixin
        private Permissions given = new Permissions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            try {
                // Each resource takes a call, and a mistake in the last must not leave the others granted.
                given.resources.forEach(resource -> AccountChecks.checkPermission(resource.trim(), given.action));
            } catch (RegistryException e) {
                throw new UsageError(e.getMessage());
            }
            RemoteServer server = serverToChange(terminal);
            given.change(terminal, format, server, "POST", "granted %s on %s to %s");
            return 0;
        }
    }

    @Command(
            description = "Takes permissions from a role.",
            footer = "registry permission revoke orders-team rw \"prod:ORDERS:config/*\"")
    public static final class Revoke extends PermissionCommand {

        @Mixin
        private Permissions given = new Permissions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            RemoteServer server = options.logIn(terminal);
            // Each resource takes a call, and a mistake in the last must not leave the others revoked.
            for (String resource : given.resources) {
                if (!server.call(given.call("GET", resource)).asBoolean(false)) {
                    throw new CommandFailure(given.role + " has no permission with exactly the action " + given.action
                            + " and the resource " + resource
                            + " (expected: both as one line of permission list shows them); nothing was revoked");
                }
            }
            given.change(terminal, format, server, "DELETE", "revoked %s on %s from %s");
            return 0;
        }
    }
}
