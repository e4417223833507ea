package io.registry.server.cli.access;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Passwords;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Credentials;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Manages users. */
public abstract class UserCommand extends AccessCommand {

    private static final String PATH = "v3/auth/user";

    /** The user whose password is set, and where that comes from. */
    static final class NewPassword {

        @Parameters(paramLabel = "NAME", description = "The user.")
        private String name = "";

        @Option(
                names = "--password-file",
                paramLabel = "FILE",
                description = "Has the new password, or - for standard input. Default: a prompt.")
        private String file = "";

        /** Returns the call with the user, and with the password in a parameter. */
        Call addTo(Call call, String parameter, Terminal terminal) throws UsageError, IOException {
            // It would end up in the output, and in the audit log.
            if (name.contains(":")) {
                throw new UsageError("NAME: contains a colon (expected: a name, and the password in --password-file)");
            }
            return call.with("username", name).with(parameter, Passwords.readNew(terminal, file, name));
        }
    }

    @Command(description = "Lists the users.", footer = "registry user list")
    public static final class ListAll extends UserCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            format.print(terminal, rows(options.logIn(terminal), PATH), new Table().column("USER", "/username"));
            return 0;
        }
    }

    @Command(
            description = {"Creates a user, who has no role yet.", "Succeeds if the user exists with this password."},
            footer = "registry user create orders --password-file orders.password")
    public static final class Create extends UserCommand {

        @Mixin
        private NewPassword user = new NewPassword();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call call = user.addTo(Call.of("POST", PATH), "password", terminal);
            RemoteServer server = serverToChange(terminal);
            boolean created = isNew(server, call, "' already exist!");
            if (!created) {
                requirePassword(server, Objects.requireNonNull(call.params().get("password")));
            }
            format.print(
                    terminal,
                    result().put("username", user.name).put("created", created),
                    created
                            ? "created user " + user.name
                            : "user " + user.name + " exists already, with this password");
            return 0;
        }

        private void requirePassword(RemoteServer server, String password) throws IOException, InterruptedException {
            try {
                server.loggedIn(user.name, password);
            } catch (RemoteException e) {
                throw e.isDenial()
                        ? new CommandFailure(
                                "user " + user.name
                                        + " exists already, with another password (expected: that one; user password changes it)")
                        : e;
            }
        }
    }

    @Command(
            description = "Changes your password; for an administrator, that of any local user.",
            footer = "registry user password mei")
    public static final class Password extends UserCommand {

        @Mixin
        private NewPassword user = new NewPassword();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call call = user.addTo(Call.of("PUT", PATH), "newPassword", terminal);
            RemoteServer server = options.logIn(terminal);
            // Finds an address that answers. The caller need not be an administrator, who could read the users.
            server.as(Credentials.NONE).ping();
            format.print(terminal, server.call(call), "changed the password of " + user.name);
            return 0;
        }
    }

    @Command(
            description = "Deletes a user, and says which roles end and what access remains.",
            footer = "registry user delete mei")
    public static final class Delete extends UserCommand {

        @Parameters(paramLabel = "NAME", description = "As user list shows it.")
        private String name = "";

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            RemoteServer server = serverToChange(terminal);
            // The server also confirms the deletion of a mistyped local name. The bearer of a JWT is in no list.
            if (!name.startsWith("oidc/")
                    && where(rows(server, PATH), "username", name).isEmpty()) {
                throw new CommandFailure("NAME: " + name + " (expected: a user that user list shows)");
            }
            List<String> ending = endingRoles(server, name, any -> true);
            JsonNode answer = server.envelope(Call.of("DELETE", PATH).with("username", name));
            format.print(terminal, answer.path("data"), "deleted user " + name);
            ending.forEach(terminal::note);
            answer.path("remaining").forEach(sentence -> terminal.note(sentence.asString("")));
            return 0;
        }
    }
}
