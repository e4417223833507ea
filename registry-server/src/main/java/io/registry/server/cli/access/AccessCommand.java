package io.registry.server.cli.access;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What the commands for namespaces, users, roles and permissions share. */
abstract class AccessCommand implements Subcommand {

    @Mixin
    Format format = new Format();

    @Mixin
    ServerOptions options = new ServerOptions();

    /** Logs in and reads, so that a write goes to an address that answers. */
    final RemoteServer serverToChange(Terminal terminal) throws UsageError, IOException, InterruptedException {
        RemoteServer server = options.logIn(terminal);
        server.call(Call.get("v3/auth/user/list").with("pageNo", 1).with("pageSize", 1));
        return server;
    }

    /** Sends a write, and returns false if the server refuses it with words that say that it was made before. */
    static boolean isNew(RemoteServer server, Call write, String repeated)
            throws RemoteException, InterruptedException {
        try {
            server.call(write);
            return true;
        } catch (RemoteException e) {
            if (e.isDenial() || !e.reason().contains(repeated)) {
                throw e;
            }
            return false;
        }
    }

    /** Returns a sentence for each chosen role of a user that nobody else has, and that ends with its last user. */
    static List<String> endingRoles(RemoteServer server, String user, Predicate<String> chosen)
            throws RemoteException, InterruptedException {
        List<JsonNode> own = where(rows(server, "v3/auth/role"), "username", user);
        return rows(server, "v3/auth/role/definition").stream()
                .filter(row -> row.path("users").asInt(0) == 1
                        && !row.path("outlivesUsers").asBoolean(true))
                .filter(row -> chosen.test(Json.text(row, "role"))
                        && !where(own, "role", Json.text(row, "role")).isEmpty())
                .map(row -> "also deleted the role " + Json.text(row, "role") + " and its permissions ("
                        + Json.text(row, "permissions") + "), since no other user had it")
                .toList();
    }

    static ObjectNode result() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Returns the whole list below a path. */
    static List<JsonNode> rows(RemoteServer server, String path) throws RemoteException, InterruptedException {
        return server.list(Call.get(path + "/list"), row -> row, row -> row);
    }

    /** Returns the rows that have exactly this value in a field. */
    static List<JsonNode> where(List<JsonNode> rows, String field, String value) {
        return rows.stream()
                .filter(row -> row.path(field).asString("").equals(value))
                .toList();
    }
}
