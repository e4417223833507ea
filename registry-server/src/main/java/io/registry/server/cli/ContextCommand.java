package io.registry.server.cli;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.ContextFile;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.RememberedLogin;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.remote.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Manages the names of servers. None of these commands calls one. */
abstract class ContextCommand implements Subcommand {

    @Mixin
    Format format = new Format();

    final int report(Terminal terminal, String name, String line) {
        format.print(terminal, named(name), line);
        return 0;
    }

    private static ObjectNode named(String name) {
        return JsonNodeFactory.instance.objectNode().put("name", name);
    }

    private static List<URI> addresses(JsonNode context) throws UsageError {
        return ServerOptions.addresses(
                "--server",
                Json.text(context, "server"),
                !Json.text(context, "caFile").isEmpty());
    }

    @Command(
            description = "Gives a name to a server and a namespace, or replaces what the name stands for.",
            footer = "registry context set prod --server https://registry.example.com -n prod")
    static final class Define extends ContextCommand {

        @Parameters(paramLabel = "NAME", description = "Such as prod.")
        private String name = "";

        @Option(names = "--server", required = true, paramLabel = "ADDRESS", description = ServerOptions.ADDRESSES)
        private String server = "";

        @Option(
                names = {"-n", "--namespace"},
                paramLabel = "ID",
                description = "Default: public.")
        private String namespace = ServiceKey.DEFAULT_NAMESPACE;

        @Option(names = "--ca-file", paramLabel = "FILE", description = "The certificates to trust, as PEM.")
        private Path caFile = Path.of("");

        @Override
        public int run(Terminal terminal) throws UsageError, IOException {
            if (!name.matches("[\\p{L}\\p{N}][\\p{L}\\p{N}._-]{0,63}")) {
                throw new UsageError("NAME: " + UntrustedText.truncate(name)
                        + " (expected: up to 64 letters, digits, dots, hyphens and underscores)");
            }
            boolean tls = !caFile.toString().isEmpty();
            if (tls && !Files.isRegularFile(caFile)) {
                throw new UsageError("--ca-file: " + caFile + " (expected: a file)");
            }
            ServerOptions.addresses("--server", server, tls);
            ObjectNode context = JsonNodeFactory.instance
                    .objectNode()
                    .put("server", ServerOptions.withoutQuery(server.strip()))
                    .put("namespaceId", ConfigNames.namespace("--namespace", namespace))
                    .put("caFile", tls ? caFile.toAbsolutePath().toString() : "");
            ContextFile.change(terminal, file -> file.contexts().set(name, context));
            return report(terminal, name, "set the context " + name);
        }
    }

    @Command(
            description = "Chooses the context of all commands that name no server or context.",
            footer = "registry context use dev")
    static final class Use extends ContextCommand {

        @Parameters(arity = "0..1", paramLabel = "NAME", description = "As context list shows it.")
        private String name = "";

        @Option(names = "--none", description = "Goes back to 127.0.0.1:8848.")
        private boolean none;

        @Override
        public int run(Terminal terminal) throws UsageError, IOException {
            if (name.isEmpty() != none) {
                throw new UsageError("NAME or --none: " + (none ? "both" : "missing") + " (expected: one of them)");
            }
            ContextFile.change(terminal, file -> {
                if (!none) {
                    file.context("NAME", name);
                }
                file.use(name);
            });
            for (String variable : ServerOptions.OVER_CONTEXTS) {
                if (!none && terminal.environment().containsKey(variable)) {
                    terminal.note(variable + " is set, and wins over the context");
                }
            }
            return report(terminal, name, none ? "using no context" : "using the context " + name);
        }
    }

    @Command(description = "Lists the contexts, and who is logged in to each.", footer = "registry context list")
    static final class ListAll extends ContextCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException {
            ContextFile file = ContextFile.read(terminal);
            List<JsonNode> rows = new ArrayList<>();
            for (String name : new TreeSet<>(file.contexts().propertyNames())) {
                JsonNode context = file.context("NAME", name);
                ObjectNode row = named(name).put("current", name.equals(file.current()));
                Json.texts(context).forEach(row::put);
                RememberedLogin login = file.login(addresses(context));
                if (login != null && !login.hasExpired(terminal)) {
                    row.put("username", login.user()).put("expiresAtMillis", login.expiresAtMillis());
                }
                rows.add(row);
            }
            format.print(
                    terminal,
                    rows,
                    new Table()
                            .column("NAME", "/name")
                            .column("CURRENT", row -> row.path("current").asBoolean() ? "*" : "")
                            .column("SERVER", "/server")
                            .column("NAMESPACE", "/namespaceId")
                            .column("LOGIN", "/username")
                            .timeColumn("UNTIL", "/expiresAtMillis"));
            return 0;
        }
    }

    @Command(
            description = "Deletes a context. The last one of a server takes the login along.",
            footer = "registry context delete dev")
    static final class Delete extends ContextCommand {

        @Parameters(paramLabel = "NAME", description = "As context list shows it.")
        private String name = "";

        @Override
        public int run(Terminal terminal) throws UsageError, IOException {
            ContextFile.change(terminal, file -> {
                List<URI> addresses = addresses(file.context("NAME", name));
                file.contexts().remove(name);
                if (file.current().equals(name)) {
                    file.use("");
                }
                for (JsonNode other : file.contexts()) {
                    if (!Collections.disjoint(addresses, addresses(other))) {
                        return;
                    }
                }
                file.forget(addresses);
            });
            return report(terminal, name, "deleted the context " + name);
        }
    }
}
