package io.registry.server.cli.shell;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.config.ConfigNames;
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

    public String get(Terminal terminal) {
        return ConfigNames.namespace(
                "--namespace", terminal.setting(namespace, VARIABLE, ServiceKey.DEFAULT_NAMESPACE));
    }
}
