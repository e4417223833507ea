package io.registry.server.cli.naming;

import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Begins, lists and ends drains. Each reads first, so that its write goes to an address that answers. */
public abstract class DrainCommand implements Subcommand {

    private static final String PATH = ServiceCommand.PATH + "drain";
    private static final Pattern NETWORK = Pattern.compile("[\\p{XDigit}.:]+/\\d+");
    private static final Pattern WORD = Pattern.compile("\\p{Alpha}+");

    /** A compressed IPv6 address whose last group may be meant as a port. */
    private static final Pattern AMBIGUOUS =
            Pattern.compile("([\\p{XDigit}:]*::[\\p{XDigit}:]*\\p{XDigit}):([1-9]\\d{0,3})");

    @Parameters(
            arity = "0..1",
            paramLabel = "ADDRESS",
            description = "HOST, HOST:PORT, or a network such as 10.1.0.0/16.")
    private String address = "";

    @Option(names = "--zone", paramLabel = "ZONE", description = "A zone, instead of an address.")
    private String zone = "";

    @Mixin
    Format format = new Format();

    @Mixin
    ServerOptions options = new ServerOptions();

    /** {@code host} is null for a network or a zone. */
    record Target(
            String name,
            Map<String, String> params,
            @Nullable String host) {}

    final Target target() throws UsageError {
        if (address.isEmpty() == zone.isEmpty()) {
            throw new UsageError(
                    "ADDRESS and --zone: " + (zone.isEmpty() ? "missing" : "both given") + " (expected: one of them)");
        }
        if (!zone.isEmpty()) {
            return new Target("zone " + zone, Map.of("zone", zone), null);
        }
        if (NETWORK.matcher(address).matches()) {
            return new Target(address, Map.of("network", address), null);
        }
        Address parsed = Address.parse(address, false);
        return new Target(parsed.toString(), parsed.params(), parsed.ip());
    }

    /** Call it if the address matches no instance. A wait would confirm at once, while the one that was meant serves. */
    final void refuseOtherMeaning(RemoteServer server) throws UsageError, IOException, InterruptedException {
        if (WORD.matcher(address.strip()).matches()) {
            throw new UsageError(
                    "ADDRESS: " + address + " is no command, and no instance has that host (expected: list, or ["
                            + address.strip() + "] for a host without instances)");
        }
        Matcher parts = AMBIGUOUS.matcher(address.strip());
        if (parts.matches()) {
            Address meant = new Address(parts.group(1), Integer.parseInt(parts.group(2)));
            if (preview(server, meant.params()).path("instances").asInt(0) > 0) {
                throw new UsageError("ADDRESS: " + parts.group() + " is ambiguous (expected: " + meant
                        + " for that port, or [" + parts.group() + "] for a host without instances)");
            }
        }
    }

    private static JsonNode preview(RemoteServer server, Map<String, String> params)
            throws IOException, InterruptedException {
        return server.call(Call.get(PATH + "/preview").with(params));
    }

    @Command(
            description = {
                "Takes a host, a network or a zone out of traffic, in all services and namespaces.",
                "With the word list in place of an address, it lists the drains.",
                "Exits with 1 if the wait times out or is for an empty network or zone, or if a dry run finds a service that would be emptied."
            },
            footer = {"registry drain 10.0.0.7 --wait --for 30m", "registry drain list"})
    public static final class Drain extends DrainCommand {

        @Mixin
        private Withdrawal withdrawal = new Withdrawal();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Wait wait = withdrawal.waiting();
            Target target = target();
            if (super.address.equals("list")) {
                return list(terminal);
            }
            Call call = Call.of("PUT", PATH).with(target.params()).with(withdrawal.expiry());
            RemoteServer server = options.connectToChange(terminal);
            JsonNode preview = preview(server, target.params());
            String affected = target.name() + " (instances: " + Json.required(preview, "instances") + ", services: "
                    + Json.text(preview, "services") + ")";
            preview.path("emptied").forEach(service -> Withdrawal.warnOfEmptied(terminal, service));
            boolean matches = preview.path("instances").asInt(0) > 0;
            if (!matches) {
                refuseOtherMeaning(server);
                terminal.note("no registered instance matches " + target.name()
                        + "; registry instances SERVICE lists addresses");
            }
            if (withdrawal.dryRun) {
                format.print(terminal, preview, "would drain " + affected);
                return preview.path("emptied").isEmpty() ? 0 : 1;
            }
            JsonNode drain = server.call(call);
            long end = drain.path("expiresAtMillis").asLong(0);
            String line = "drained " + affected + (end == 0 ? "" : " until " + Table.time(end));
            return Wait.report(
                    terminal,
                    format,
                    drain,
                    line,
                    wait == null
                            ? null
                            : () -> {
                                // A host may be idle, but a whole network or zone without an instance is probably
                                // misspelled.
                                if (!matches && target.host() == null) {
                                    terminal.note("there is nothing to wait for, and it stays drained");
                                    return new Wait.Outcome("no registered instance matches", preview).json();
                                }
                                Call holders = Call.get(ServiceCommand.PATH + "consumers")
                                        .with(target.params());
                                return Withdrawal.await(terminal, server, wait, holders, "drained");
                            });
        }

        private int list(Terminal terminal) throws UsageError, IOException, InterruptedException {
            if (withdrawal.hasOptions()) {
                throw new UsageError(
                        "--dry-run, --for, --wait: have no effect (expected: only with an address or zone)");
            }
            format.print(
                    terminal,
                    options.connect(terminal).list(Call.get(PATH + "/list"), row -> row, row -> row.path("id")),
                    new Table().column("DRAINED", Drain::name).timeColumn("UNTIL", "/expiresAtMillis"));
            return 0;
        }

        private static String name(JsonNode drain) {
            return drain.has("zone")
                    ? "zone " + Json.text(drain, "zone")
                    : Json.text(drain, "network")
                            + drain.path("addresses")
                                    .valueStream()
                                    .map(JsonNode::asString)
                                    .collect(Collectors.joining(","));
        }
    }

    @Command(description = "Ends a drain.", footer = "registry undrain 10.0.0.7")
    public static final class Undrain extends DrainCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Target target = target();
            String host = target.host();
            RemoteServer server = options.connectToChange(terminal);
            Call list = host == null
                    ? Call.get(PATH + "/list")
                    : Call.get(PATH + "/list").with("ip", host);
            int drains = count(server, list);
            boolean ended =
                    server.call(Call.of("DELETE", PATH).with(target.params())).asBoolean(false);
            int others = host != null && drains > (ended ? 1 : 0) ? count(server, list) : 0;
            format.print(
                    terminal,
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("target", target.name())
                            .put("ended", ended)
                            .put("otherDrainsOfHost", others),
                    (ended ? "ended the drain of " : "there is no drain of ") + target.name());
            if (others > 0) {
                terminal.note("another drain of " + host + " stays in force");
            }
            return 0;
        }

        private static int count(RemoteServer server, Call list) throws IOException, InterruptedException {
            return server.call(list).path("totalCount").asInt(0);
        }
    }
}
