package io.registry.server.cli.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.NamespaceOption;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The commands about one service. */
abstract class ServiceCommand implements Subcommand {

    static final String PATH = "v3/admin/ns/";

    @Parameters(index = "0", paramLabel = "SERVICE", description = "NAME, or GROUP@@NAME.")
    private String service = "";

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Default: DEFAULT_GROUP.")
    private String group = "";

    @Mixin
    Format format = new Format();

    @Mixin
    NamespaceOption namespace = new NamespaceOption();

    @Mixin
    ServerOptions options = new ServerOptions();

    final Call about(Terminal terminal, String method, String path) throws UsageError {
        if (!group.isEmpty() && service.contains(ServiceKey.SEPARATOR)) {
            throw new UsageError("--group: has no effect (expected: only if SERVICE names no group)");
        }
        Call call = Call.of(method, PATH + path)
                .with("namespaceId", namespace.get(terminal))
                .with("serviceName", service);
        return group.isEmpty() ? call : call.with("groupName", group);
    }

    final List<JsonNode> instances(Terminal terminal, RemoteServer server)
            throws UsageError, IOException, InterruptedException {
        return server.list(
                about(terminal, "GET", "catalog/service").with("sort", "address"),
                row -> row,
                row -> List.of(Address.of(row), row.path("clusterName"), row.path("clientId")));
    }

    /** Says so if the service does not exist, and names any of its name in other namespaces or groups. */
    final boolean isAbsent(Terminal terminal, RemoteServer server)
            throws UsageError, IOException, InterruptedException {
        Call detail = about(terminal, "GET", "catalog/service").with("pageSize", 1);
        if (server.call(detail).path("revision").asLong(0) != 0) {
            return false;
        }
        terminal.note("there is no such service: " + Json.text(server.call(about(terminal, "GET", "explain")), "text"));
        return true;
    }
}
