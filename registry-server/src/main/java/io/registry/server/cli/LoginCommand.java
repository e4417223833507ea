package io.registry.server.cli;

import io.registry.server.auth.NewPasswords;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.ContextFile;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Passwords;
import io.registry.server.cli.shell.RememberedLogin;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Credentials;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Remembers and forgets the login at a server. No password is stored. */
abstract class LoginCommand implements Subcommand {

    @Mixin
    Format format = new Format();

    @Mixin
    ServerOptions options = new ServerOptions();

    final ObjectNode result(Terminal terminal) {
        return JsonNodeFactory.instance.objectNode().put("server", options.server(terminal));
    }

    @Command(
            description = {
                "Logs in, and remembers that for later commands to the same server.",
                "If an API token is set, remembers that instead. It can last longer, but changes no accounts."
            },
            footer = "registry login --context prod --user mei")
    static final class In extends LoginCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            RemoteServer server = options.anonymous(terminal);
            List<URI> addresses = options.addresses(terminal);
            RememberedLogin earlier = ContextFile.read(terminal).login(addresses);
            Credentials token = options.token(terminal);
            RememberedLogin login = token != null
                    ? withToken(server, token)
                    : withPassword(terminal, server, options.user(terminal, earlier));
            ContextFile.change(terminal, file -> file.remember(addresses, login));
            format.print(
                    terminal,
                    result(terminal).put("username", login.user()).put("expiresAtMillis", login.expiresAtMillis()),
                    "logged in to " + options.server(terminal) + " as " + login.user()
                            + (token == null ? ", until " + Table.time(login.expiresAtMillis()) : ""));
            return 0;
        }

        private static RememberedLogin withToken(RemoteServer server, Credentials token)
                throws RemoteException, InterruptedException {
            JsonNode account =
                    server.as(token).call(Call.get("v3/auth/account")).path("account");
            return new RememberedLogin(
                    Json.required(account, "username"), token.authorization().split(" ", 2)[1], 0);
        }

        private RememberedLogin withPassword(Terminal terminal, RemoteServer server, String user)
                throws IOException, InterruptedException {
            String password = Passwords.read(
                    terminal, ServerOptions.passwordVariable(terminal), user + " at " + options.server(terminal));
            long now = terminal.wallMillis();
            JsonNode answer;
            try {
                answer = server.logIn(user, password);
            } catch (RemoteException e) {
                if (!e.isDenial() || NewPasswords.trimmed(password).equals(password)) {
                    throw e;
                }
                answer = server.logIn(user, NewPasswords.trimmed(password));
            }
            return new RememberedLogin(
                    user,
                    Json.required(answer, "accessToken"),
                    now + 1000 * answer.path("tokenTtl").asLong(0));
        }
    }

    @Command(description = "Forgets the login at a server.", footer = "registry logout --context prod")
    static final class Out extends LoginCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException {
            List<URI> addresses = options.addresses(terminal);
            ContextFile.change(terminal, file -> {
                if (!file.forget(addresses)) {
                    throw new CommandFailure("no login at " + options.server(terminal) + " is remembered");
                }
            });
            format.print(terminal, result(terminal), "forgot the login at " + options.server(terminal));
            return 0;
        }
    }
}
