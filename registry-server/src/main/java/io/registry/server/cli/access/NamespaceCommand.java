package io.registry.server.cli.access;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Manages namespaces. Each write reads first, so that it goes to an address that answers. */
public abstract class NamespaceCommand extends AccessCommand {

    private static final String PATH = "v3/admin/core/namespace";

    /** The server would take a blank id for a random or the default one. */
    private static String checked(String id) throws UsageError {
        if (id.isBlank()) {
            throw new UsageError("ID: empty (expected: the id of a namespace, such as prod)");
        }
        return ConfigNames.namespace("ID", id);
    }

    @Command(
            description = "Lists the namespaces in which you have a permission, and counts what you may read.",
            footer = "registry namespace list")
    public static final class ListAll extends NamespaceCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            format.print(
                    terminal,
                    options.connect(terminal)
                            .call(Call.get(PATH + "/visible").with("counts", true))
                            .values(),
                    new Table()
                            .column("ID", "/namespaceId")
                            .column("NAME", "/name")
                            .column("CREATED", "/created")
                            .column("SERVICES", "/services")
                            .column("ENTRIES", "/entries")
                            .column("DESCRIPTION", "/description"));
            return 0;
        }
    }

    @Command(
            description = {"Creates a namespace.", "Succeeds if it exists, unless it differs from the options given."},
            footer = "registry namespace create prod --name Production")
    public static final class Create extends NamespaceCommand {

        @Parameters(paramLabel = "ID", description = "What applications and permissions call it.")
        private String id = "";

        @Option(names = "--name", paramLabel = "NAME", description = "The name to display. Default: the id.")
        private @Nullable String name;

        @Option(names = "--description", paramLabel = "TEXT", description = "What it is for.")
        private @Nullable String description;

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call read = Call.get(PATH).with("namespaceId", checked(id));
            RemoteServer server = options.connectToChange(terminal);
            server.call(Call.get(PATH + "/check").with("namespaceId", id));
            boolean created = isNew(
                    server,
                    Call.of("POST", PATH)
                            .with("namespaceId", id)
                            .with("namespaceName", Objects.requireNonNullElse(name, id))
                            .with("namespaceDesc", Objects.requireNonNullElse(description, "")),
                    "already exist");
            if (!created) {
                JsonNode existing = server.call(read);
                requireEqual("--name", name, Json.text(existing, "namespaceShowName"));
                requireEqual("--description", description, Json.text(existing, "namespaceDesc"));
            }
            format.print(
                    terminal,
                    result().put("namespaceId", id).put("created", created),
                    created ? "created namespace " + id : "namespace " + id + " exists already");
            return 0;
        }

        private void requireEqual(String option, @Nullable String given, String stored) throws CommandFailure {
            if (given != null && !given.trim().equals(stored)) {
                throw new CommandFailure(option + ": " + given + " (expected: \"" + stored + "\", since the namespace "
                        + id + " exists with that); nothing was changed");
            }
        }
    }

    @Command(
            description = {
                "Deletes a namespace that has no instances, created services or entries.",
                "Exits with 1 if there is none."
            },
            footer = "registry namespace delete staging")
    public static final class Delete extends NamespaceCommand {

        @Parameters(paramLabel = "ID", description = "As namespace list shows it.")
        private String id = "";

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call delete = Call.of("DELETE", PATH).with("namespaceId", checked(id));
            RemoteServer server = options.connectToChange(terminal);
            // The server also confirms the deletion of a mistyped id.
            boolean exists = server.call(Call.get(PATH + "/list"))
                    .valueStream()
                    .anyMatch(row -> Json.text(row, "namespace").equals(id));
            if (exists) {
                server.call(delete);
            }
            format.print(
                    terminal,
                    result().put("namespaceId", id).put("deleted", exists),
                    (exists ? "deleted namespace " : "there is no namespace ") + id);
            if (exists) {
                terminal.note(
                        "its permissions and the versions of its entries stay, also for a new namespace with this id");
            }
            return exists ? 0 : 1;
        }
    }
}
