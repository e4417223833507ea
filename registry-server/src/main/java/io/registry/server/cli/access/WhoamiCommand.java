package io.registry.server.cli.access;

import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import java.io.IOException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

@Command(description = "Shows who you are, and what your login or token allows.", footer = "registry whoami")
public final class WhoamiCommand extends AccessCommand {

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        JsonNode caller = options.logIn(terminal).call(Call.get("v3/auth/caller"));
        String token = (caller.path("readOnly").asBoolean(false) ? ", with the read-only token " : ", with the token ")
                + Json.text(caller, "token");
        format.print(
                terminal, caller, "user: " + Json.required(caller, "username") + (caller.has("token") ? token : ""));
        if (format.isJson()) {
            return 0;
        }
        String roles =
                caller.path("roles").valueStream().map(JsonNode::asString).collect(Collectors.joining(", "));
        terminal.print("roles: " + (roles.isEmpty() ? "none" : roles));
        JsonNode permissions = caller.path("permissions");
        if (caller.path("administrator").asBoolean(false)) {
            terminal.print("permissions: all, as an administrator");
        } else if (permissions.isEmpty()) {
            terminal.print("permissions: none");
        } else {
            format.print(
                    terminal,
                    permissions.values(),
                    new Table().column("ACTION", "/action").column("RESOURCE", "/resource"));
        }
        if (!caller.path("enforced").asBoolean(true)) {
            terminal.note("this server's access mode lets anybody read and change services and entries");
        }
        return 0;
    }
}
