package io.registry.server.cli;

import io.registry.server.cli.shell.Durations;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Manages API tokens. */
abstract class TokenCommand implements Subcommand {

    private static final String PATH = "v3/auth/token";

    @Option(names = "--owner", paramLabel = "USER", description = "For an administrator: the user of the token.")
    private String owner = "";

    @Mixin
    Format format = new Format();

    @Mixin
    ServerOptions options = new ServerOptions();

    final Call call(String method, String path) {
        return owner.isEmpty() ? Call.of(method, path) : Call.of(method, path).with("username", owner);
    }

    /** Reads first, so that the write goes to an address that answers. */
    final JsonNode write(Terminal terminal, Call call) throws UsageError, IOException, InterruptedException {
        RemoteServer server = options.logIn(terminal);
        server.call(call("GET", PATH + "/list").with("pageSize", 1));
        return server.call(call);
    }

    @Command(
            description = "Creates an API token, and prints it this once. Needs a password.",
            footer = "registry token create merge --owner ci --for 90d")
    static final class Create extends TokenCommand {

        @Parameters(paramLabel = "NAME", description = "What the token is for.")
        private String name = "";

        @Option(names = "--for", paramLabel = "TIME", description = "Lets it expire after a time such as 90d.")
        private String life = "";

        @Option(names = "--read-only", description = "It may change nothing.")
        private boolean readOnly;

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call call = call("POST", PATH).with("name", name).with("readOnly", readOnly);
            JsonNode token = write(
                    terminal,
                    life.isEmpty()
                            ? call
                            : call.with(
                                    "expiresAfterSeconds",
                                    Durations.parse("--for", life).toSeconds()));
            format.print(terminal, token, Json.required(token, "token"));
            return 0;
        }
    }

    @Command(
            description = "Lists your API tokens; for an administrator, those of all users.",
            footer = "registry token list")
    static final class ListAll extends TokenCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            RemoteServer server = options.logIn(terminal);
            List<JsonNode> tokens = server.list(call("GET", PATH + "/list"), row -> row, row -> row.path("id"));
            if (tokens.isEmpty() && !super.owner.isEmpty()) {
                // Fails for an owner who does not exist.
                server.call(call("GET", "v3/auth/account"));
            }
            format.print(
                    terminal,
                    tokens,
                    new Table()
                            .column("OWNER", "/username")
                            .column("NAME", "/name")
                            .column("READ-ONLY", "/readOnly")
                            .timeColumn("CREATED", "/createdAtMillis")
                            .timeColumn("EXPIRES", "/expiresAtMillis")
                            .timeColumn("LAST USED", "/lastUsedMillis")
                            .column("CREATOR", "/creator"));
            return 0;
        }
    }

    @Command(description = "Ends an API token.", footer = "registry token revoke merge --owner ci")
    static final class Revoke extends TokenCommand {

        @Parameters(paramLabel = "NAME", description = "As token list shows it.")
        private String name = "";

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            // It would end up in the error, and in the audit log.
            if (name.matches("rgt_\\S{40,}")) {
                throw new UsageError("NAME: a token (expected: its name)");
            }
            format.print(terminal, write(terminal, call("DELETE", PATH).with("name", name)), "revoked " + name);
            return 0;
        }
    }
}
