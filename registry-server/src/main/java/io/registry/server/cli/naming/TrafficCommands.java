package io.registry.server.cli.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.Durations;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.NamespaceOption;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Shows and sets traffic rules: those of services, and the default of a namespace. */
public final class TrafficCommands {

    private static final String PATH = "traffic";

    private TrafficCommands() {}

    /** What is left out gets the server's default. */
    static final class RuleOptions {

        @Option(names = "--nearby", description = "Shows a consumer its own zone while that is large enough.")
        private boolean nearby;

        @Option(names = "--min-instances", paramLabel = "N", description = "That a zone needs. Default: 2.")
        private String minInstances = "";

        @Option(
                names = "--min-percent",
                paramLabel = "N",
                description = "Of the zones' mean weight that it needs. Default: 70.")
        private String minPercent = "";

        @Option(
                names = "--warm-up",
                paramLabel = "TIME",
                description = "Until a new instance has its full weight, such as 2m.")
        private String warmUp = "";

        Call addTo(Call call) throws UsageError {
            if (!nearby && !(minInstances + minPercent).isEmpty()) {
                throw new UsageError("--min-instances, --min-percent: have no effect (expected: only with --nearby)");
            }
            return call.with("nearby", nearby)
                    .with("minInstances", minInstances)
                    .with("minPercent", minPercent)
                    .with(
                            "warmUpSeconds",
                            warmUp.isEmpty()
                                    ? 0
                                    : Durations.parse("--warm-up", warmUp).toSeconds());
        }
    }

    static String scope(JsonNode rule) {
        return rule.has("serviceName")
                ? Json.text(rule, "groupName") + ServiceKey.SEPARATOR + Json.text(rule, "serviceName")
                : "default of " + Json.text(rule, "namespaceId");
    }

    private static String effect(JsonNode rule) {
        long seconds = rule.path("warmUpSeconds").asLong(0);
        return (rule.path("nearby").asBoolean(false)
                        ? "nearby from " + Json.text(rule, "minInstances") + " instances and "
                                + Json.text(rule, "minPercent") + "%"
                        : "all zones")
                + (seconds == 0 ? ", no warm-up" : ", warm-up " + seconds + "s");
    }

    private static int printSet(Terminal terminal, Format format, JsonNode rule) {
        format.print(terminal, rule, scope(rule) + ": " + effect(rule));
        return 0;
    }

    private static int printUnset(Terminal terminal, Format format, JsonNode removed) {
        format.print(terminal, removed, removed.asBoolean(false) ? "removed the rule" : "there is no such rule");
        return removed.asBoolean(false) ? 0 : 1;
    }

    @Command(
            description = {
                "Shows a service's rule, its zones, and the instances that warm up.",
                "Exits with 1 if there is no such service."
            },
            footer = "registry traffic show -n prod stock")
    public static final class Show extends ServiceCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            RemoteServer server = options.connect(terminal);
            JsonNode status = server.call(about(terminal, "GET", TrafficCommands.PATH + "/status"));
            JsonNode rule = status.path("rule");
            if (!rule.has("serviceName") && isAbsent(terminal, server)) {
                return 1;
            }
            format.print(terminal, status, rule.isObject() ? scope(rule) + ": " + effect(rule) : "no rule");
            if (format.isJson()) {
                return 0;
            }
            printIfAny(
                    terminal,
                    status.path("zones"),
                    new Table()
                            .column("ZONE", "/name")
                            .column("INSTANCES", "/instances")
                            .column("SERVING", "/callable")
                            .column("WEIGHT", "/weight")
                            .column("STATE", Show::state));
            if (status.path("unzoned").asInt(0) > 0) {
                terminal.print(
                        "instances without a zone, which all consumers are shown: " + Json.text(status, "unzoned"));
            }
            printIfAny(
                    terminal,
                    status.path("warming"),
                    new Table()
                            .column("WARMING", row -> Address.of(row).toString())
                            .column("SHOWN", "/shownWeight")
                            .column("WEIGHT", "/weight")
                            .column("SHARE", row -> Json.text(row, "percent") + "%"));
            return 0;
        }

        private static String state(JsonNode zone) {
            if (zone.has("missingClusters")) {
                return zone.path("missingClusters")
                        .valueStream()
                        .map(JsonNode::asString)
                        .collect(Collectors.joining(",", "large enough, but lacks cluster ", ""));
            }
            if (zone.has("missingRevisions")) {
                return "large enough, but lacks a Dubbo revision";
            }
            return zone.path("spills").asBoolean(false)
                    ? "spills"
                    : zone.path("largeEnough").asBoolean(false) ? "large enough" : "too small";
        }

        private void printIfAny(Terminal terminal, JsonNode rows, Table table) {
            if (!rows.isEmpty()) {
                format.print(terminal, rows.values(), table);
            }
        }
    }

    @Command(
            description = "Replaces the rule of a service. Without options, it is exempt from the default.",
            footer = "registry traffic set orders --nearby --warm-up 1m")
    public static final class SetRule extends ServiceCommand {

        @Mixin
        private RuleOptions rule = new RuleOptions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call call = rule.addTo(about(terminal, "PUT", TrafficCommands.PATH));
            RemoteServer server = options.connectToChange(terminal, namespace);
            JsonNode set = server.call(call);
            try {
                if (isAbsent(terminal, server)) {
                    terminal.note("the rule is stored, and applies once the service exists");
                }
            } catch (RemoteException e) {
                terminal.note("done, but the service could not be read: " + e.getMessage());
            }
            return printSet(terminal, format, set);
        }
    }

    @Command(
            description = "Removes the rule of a service. Exits with 1 if there is none.",
            footer = "registry traffic unset orders")
    public static final class UnsetRule extends ServiceCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            return printUnset(
                    terminal,
                    format,
                    options.connectToChange(terminal, namespace).call(about(terminal, "DELETE", TrafficCommands.PATH)));
        }
    }

    abstract static class OfNamespace implements Subcommand {

        @Mixin
        Format format = new Format();

        @Mixin
        NamespaceOption namespace = new NamespaceOption();

        @Mixin
        ServerOptions options = new ServerOptions();

        final Call about(Terminal terminal, String method, String path) {
            return Call.of(method, ServiceCommand.PATH + path).with("namespaceId", namespace.get(terminal));
        }

        /** Prints what each service and the namespace's default have. Returns 1 if there is no such namespace. */
        final int list(Terminal terminal, String path, String heading, Function<JsonNode, String> cell)
                throws UsageError, IOException, InterruptedException {
            RemoteServer server = options.connect(terminal);
            List<JsonNode> rows =
                    server.list(about(terminal, "GET", path + "/list"), row -> row, TrafficCommands::scope);
            if (rows.isEmpty() && namespace.isAbsent(terminal, server)) {
                return 1;
            }
            format.print(
                    terminal,
                    rows,
                    new Table().column("SERVICE", TrafficCommands::scope).column(heading, cell));
            return 0;
        }
    }

    @Command(
            description = {"Lists the rules of a namespace.", "Exits with 1 if there is no such namespace."},
            footer = "registry traffic list -n prod")
    public static final class ListAll extends OfNamespace {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            return list(terminal, PATH, "RULE", TrafficCommands::effect);
        }
    }

    @Command(
            description = "Replaces the rule for the services of a namespace that have none.",
            footer = "registry traffic set-default -n prod --nearby")
    public static final class SetDefault extends OfNamespace {

        @Mixin
        private RuleOptions rule = new RuleOptions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Call call = rule.addTo(about(terminal, "PUT", PATH));
            return printSet(
                    terminal,
                    format,
                    options.connectToChange(terminal, namespace).call(call));
        }
    }

    @Command(
            description = "Removes the default rule of a namespace. Exits with 1 if there is none.",
            footer = "registry traffic unset-default -n prod")
    public static final class UnsetDefault extends OfNamespace {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            return printUnset(
                    terminal,
                    format,
                    options.connectToChange(terminal, namespace).call(about(terminal, "DELETE", PATH)));
        }
    }
}
