package io.registry.server.cli.shell;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import picocli.CommandLine.Option;

/** The namespace that a command works in. */
public final class NamespaceOption {

    static final String VARIABLE = ServerOptions.VARIABLES + "NAMESPACE";

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "ID",
            description = "Default: $" + VARIABLE + ", that of the context, or public.")
    private String namespace = "";

    void refuseEmpty(Terminal terminal) throws UsageError {
        terminal.refuseEmpty(namespace, VARIABLE, "the id of a namespace, such as public");
    }

    /** Says so if the namespace does not exist for the caller. */
    public boolean isAbsent(Terminal terminal, RemoteServer server) throws IOException, InterruptedException {
        return isAbsent(terminal, server, get(terminal));
    }

    public static boolean isAbsent(Terminal terminal, RemoteServer server, String id)
            throws IOException, InterruptedException {
        boolean absent = server.call(Call.get("v3/admin/core/namespace/visible"))
                .valueStream()
                .noneMatch(row -> Json.text(row, "namespaceId").equals(id));
        if (absent) {
            terminal.note(
                    "there is no namespace " + id + " in which you have a permission; namespace list shows the ids");
        }
        return absent;
    }

    public String get(Terminal terminal) {
        return ConfigNames.namespace(
                "--namespace", terminal.setting(namespace, VARIABLE, ServiceKey.DEFAULT_NAMESPACE));
    }
}
