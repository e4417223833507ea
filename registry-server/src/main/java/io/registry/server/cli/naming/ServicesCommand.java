package io.registry.server.cli.naming;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.NamespaceOption;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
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

@Command(
        description = {"Lists the services of a namespace.", "Exits with 1 if there is no such namespace."},
        footer = "registry services -n prod")
public final class ServicesCommand implements Subcommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "WORD",
            description = "Only services whose row or application contains it.")
    private String search = "";

    @Mixin
    Format format = new Format();

    @Mixin
    NamespaceOption namespace = new NamespaceOption();

    @Mixin
    ServerOptions server = new ServerOptions();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        Call call = Call.get(ServiceCommand.PATH + "catalog")
                .with("namespaceId", namespace.get(terminal))
                .with("search", search);
        RemoteServer remote = server.connect(terminal);
        List<JsonNode> rows = remote.list(call, row -> row, row -> row.path("service"));
        if (rows.isEmpty() && namespace.isAbsent(terminal, remote)) {
            return 1;
        }
        format.print(
                terminal,
                rows,
                new Table()
                        .column("GROUP", "/service/groupName")
                        .column("SERVICE", "/service/serviceName")
                        .column("INSTANCES", "/instances")
                        .column("SERVING", "/serving")
                        .column("UNHEALTHY", "/unhealthy")
                        .column("DISABLED", "/disabled"));
        return 0;
    }
}
