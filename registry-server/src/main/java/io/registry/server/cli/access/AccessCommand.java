package io.registry.server.cli.access;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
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
