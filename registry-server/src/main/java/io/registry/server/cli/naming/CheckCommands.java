package io.registry.server.cli.naming;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Tries, sets and lists the checks of ephemeral instances: those of services, and the default of a namespace. */
public final class CheckCommands {

    private static final String PATH = "check";
    private static final String TRIAL = PATH + "/trial";

    private CheckCommands() {}

    static final class CheckOptions {

        @Option(names = "--http", paramLabel = "PATH", description = "Requests this path, and expects a status of 2xx.")
        private @Nullable String http;

        @Option(names = "--tcp", description = "Only connects.")
        private boolean tcp;

        @Option(names = "--none", description = "Checks nothing, which exempts a service from the default.")
        private boolean none;

        @Option(
                names = "--port",
                paramLabel = "N",
                description = "Default: the instance's port, or for --http its management.port.")
        private String port = "";

        @Option(names = "--dry-run", description = "Only shows what the check finds.")
        private boolean dryRun;

        @Option(names = "--force", description = "Sets it even if it can judge no instance.")
        private boolean force;

        Call addTo(Call call) throws UsageError {
            if (Stream.of(http != null, tcp, none).filter(given -> given).count() != 1) {
                throw new UsageError("--http, --tcp, --none: none or several (expected: exactly one)");
            }
            Call typed = call.with("type", tcp ? "TCP" : none ? "NONE" : "HTTP").with("port", port);
            return http == null ? typed : typed.with("path", http);
        }

        /** Runs the trial, and then sets the check unless that would be useless. */
        int set(Terminal terminal, Format format, RemoteServer server, Call trial, Call put)
                throws IOException, InterruptedException {
            JsonNode envelope = server.envelope(trial.asRead());
            JsonNode found = envelope.path("data");
            boolean useless =
                    !found.path("probed").isEmpty() && count(found, "passes") + count(found, "unavailable") == 0;
            if (!format.isJson() && !none) {
                print(terminal, format, found);
            }
            envelope.path("unreachable")
                    .forEach(member ->
                            terminal.note(member.asString() + " did not answer, so its instances were not probed"));
            if (dryRun || (useless && !force)) {
                if (format.isJson()) {
                    terminal.printJson(found);
                }
                if (useless) {
                    terminal.note("the check can judge no instance; correct its path or port"
                            + (dryRun ? "" : ", or add --force. Nothing was set"));
                }
                return useless ? 1 : 0;
            }
            JsonNode set = server.call(put);
            format.print(terminal, set, TrafficCommands.scope(set) + ": " + describe(set));
            return 0;
        }
    }

    private static void print(Terminal terminal, Format format, JsonNode found) {
        JsonNode probed = found.path("probed");
        if (probed.isEmpty()) {
            terminal.print(
                    found.path("instances").asInt(0) == 0
                            ? "the check covers no ephemeral instance now"
                            : "no probe has ended in time");
            return;
        }
        format.print(
                terminal,
                probed.values(),
                new Table()
                        .column("SERVICE", TrafficCommands::scope)
                        .column("INSTANCE", row -> Address.of(row).toString())
                        .column("PORT", row -> row.path("probedPort").asInt(0) > 0 ? Json.text(row, "probedPort") : "")
                        .column("ANSWER", "/cause")
                        .column("RESULT", CheckCommands::result)
                        .column("FROM", "/member"));
        terminal.print(
                "probed " + probed.size() + " of " + Json.text(found, "instances") + ": " + count(found, "passes")
                        + " healthy, " + count(found, "unavailable") + " unhealthy, "
                        + (count(found, "fails") + count(found, "unclear")) + " not judged");
    }

    private static long count(JsonNode found, String finding) {
        return found.path("probed")
                .valueStream()
                .filter(row -> Json.text(row, "finding").equals(finding))
                .count();
    }

    private static String result(JsonNode row) {
        return switch (Json.text(row, "finding")) {
            case "passes" -> "healthy";
            case "unavailable" -> "unhealthy";
            case "fails" -> "not judged until it has passed once";
            default -> "not judged";
        };
    }

    private static String describe(JsonNode check) {
        String port = check.has("port") ? " on port " + Json.text(check, "port") : "";
        return switch (Json.text(check, "type")) {
            case "HTTP" -> "GET " + Json.text(check, "path") + port;
            case "TCP" -> "TCP connection" + port;
            default -> "not checked";
        };
    }

    private static int printUnset(Terminal terminal, Format format, JsonNode removed) {
        format.print(terminal, removed, removed.asBoolean(false) ? "removed the check" : "there is no such check");
        return removed.asBoolean(false) ? 0 : 1;
    }

    @Command(
            description = {
                "Shows what a check finds on a service's ephemeral instances, and sets it.",
                "Exits with 1, and sets nothing, if it can judge none of them."
            },
            footer = "registry check set orders --http /actuator/health --dry-run")
    public static final class SetCheck extends ServiceCommand {

        @Mixin
        private CheckOptions check = new CheckOptions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call trial = check.addTo(about(terminal, "POST", TRIAL));
            Call put = check.addTo(about(terminal, "PUT", CheckCommands.PATH));
            return check.set(terminal, format, options.connectToChange(terminal, namespace), trial, put);
        }
    }

    @Command(
            description = "Removes the check of a service. Exits with 1 if there is none.",
            footer = "registry check unset orders")
    public static final class UnsetCheck extends ServiceCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            return printUnset(
                    terminal,
                    format,
                    options.connectToChange(terminal, namespace).call(about(terminal, "DELETE", CheckCommands.PATH)));
        }
    }

    @Command(
            description = {"Lists the checks of a namespace.", "Exits with 1 if there is no such namespace."},
            footer = "registry check list -n prod")
    public static final class ListAll extends TrafficCommands.OfNamespace {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            return list(terminal, PATH, "CHECK", CheckCommands::describe);
        }
    }

    @Command(
            description = "Like set, for the services of a namespace that have no check of their own.",
            footer = "registry check set-default -n prod --http /actuator/health")
    public static final class SetDefault extends TrafficCommands.OfNamespace {

        @Mixin
        private CheckOptions check = new CheckOptions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call trial = check.addTo(about(terminal, "POST", TRIAL));
            Call put = check.addTo(about(terminal, "PUT", PATH));
            return check.set(terminal, format, options.connectToChange(terminal, namespace), trial, put);
        }
    }

    @Command(
            description = "Removes the default check of a namespace. Exits with 1 if there is none.",
            footer = "registry check unset-default -n prod")
    public static final class UnsetDefault extends TrafficCommands.OfNamespace {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            return printUnset(
                    terminal,
                    format,
                    options.connectToChange(terminal, namespace).call(about(terminal, "DELETE", PATH)));
        }
    }
}
