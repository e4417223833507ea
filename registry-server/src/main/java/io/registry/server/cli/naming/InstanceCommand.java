package io.registry.server.cli.naming;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;

/** The commands about one instance. Each ends by saying whether consumers are shown it. */
public abstract class InstanceCommand extends ServiceCommand {

    /** The largest page that the server sends. */
    private static final int OTHERS_MAX = 500;

    @Parameters(index = "1", paramLabel = "ADDRESS", description = "HOST:PORT, with brackets around IPv6.")
    private String address = "";

    final Call aboutInstance(Terminal terminal, String method, String path) throws UsageError {
        return about(terminal, method, path).with(Address.parse(address, true).params());
    }

    /** Returns the overrides of this address, in any scope. */
    final List<JsonNode> overrides(Terminal terminal, RemoteServer server)
            throws UsageError, IOException, InterruptedException {
        Address wanted = Address.parse(address, true);
        return server.list(about(terminal, "GET", "override/list"), row -> row, row -> row).stream()
                .filter(row -> Address.of(row).isSameAs(wanted))
                .toList();
    }

    /**
     * A call replaces the whole override, so it repeats the weight and the metadata, with their expiry.
     *
     * @param state {@code enabled} and its expiry; empty to remove that part
     */
    final void rewrite(Terminal terminal, RemoteServer server, JsonNode override, Map<String, String> state)
            throws UsageError, IOException, InterruptedException {
        Map<String, String> params = new HashMap<>();
        if (override.path("weight").isNumber()) {
            params.put("weight", Json.text(override, "weight"));
        }
        if (!override.path("metadata").isEmpty()) {
            params.put("metadata", override.path("metadata").toString());
        }
        long expiry = params.isEmpty() ? 0 : override.path("expiresAtMillis").asLong(0);
        if (expiry > 0) {
            params.put("expiresAtMillis", Long.toString(expiry));
        }
        params.putAll(state);
        Call call = about(terminal, params.isEmpty() ? "DELETE" : "PUT", "override")
                .with((override.isObject() ? Address.of(override) : Address.parse(address, true)).params());
        params.putAll(
                isOfIncarnation(override)
                        ? Map.of("scope", "incarnation", "clusterName", Json.text(override, "clusterName"))
                        : Map.of("scope", "address"));
        server.call(call.with(params));
    }

    private static boolean isOfIncarnation(JsonNode override) {
        return Json.text(override, "scope").equals("incarnation");
    }

    /** Reads the result of a write. */
    final JsonNode explained(Terminal terminal, RemoteServer server) throws UsageError, InterruptedException {
        try {
            return server.call(aboutInstance(terminal, "GET", "explain"));
        } catch (RemoteException e) {
            return JsonNodeFactory.instance
                    .objectNode()
                    .put("text", "done, but the result could not be read: " + e.getMessage());
        }
    }

    /** Calls can still reach the process through another service, as those of Dubbo 3 do through its application's. */
    final void warnOfOtherServices(Terminal terminal, RemoteServer server) throws UsageError, InterruptedException {
        Address process = Address.parse(address, true);
        Call call = Call.get(PATH + "address")
                .with(process.params())
                .with("visible", true)
                .with("sort", "-state")
                .with("pageSize", OTHERS_MAX);
        try {
            List<String> names = server.call(call)
                    .at("/instances/pageItems")
                    .valueStream()
                    .filter(row -> Json.text(row, "state").equals("serving"))
                    .map(row -> Json.text(row.path("service"), "serviceName"))
                    .sorted(Comparator.comparingInt(String::length))
                    .toList();
            if (!names.isEmpty()) {
                terminal.note(process + " still serves " + names.get(0) + (names.size() > 1 ? " and others" : "")
                        + ", so calls can still reach it; to take it out of all services: "
                        + options.command(terminal, "drain", process.toString()));
            }
        } catch (RemoteException e) {
            terminal.note("done, but its other services could not be read: " + e.getMessage());
        }
    }

    @Command(
            description = {
                "Takes an instance out of traffic, even if it restarts.",
                "Exits with 1 if the wait times out, or if a dry run finds no other serving instance."
            },
            footer = "registry disable -n prod stock 10.0.0.7:8080 --wait")
    public static final class Disable extends InstanceCommand {

        @Mixin
        private Withdrawal withdrawal = new Withdrawal();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Wait wait = withdrawal.waiting();
            Map<String, String> expiry = withdrawal.expiry();
            RemoteServer server = options.connectToChange(terminal, namespace);
            JsonNode known = server.call(aboutInstance(terminal, "GET", "explain"));
            if (!known.path("instance").isObject()) {
                throw new CommandFailure(Json.required(known, "text"));
            }
            List<JsonNode> overrides = overrides(terminal, server);
            JsonNode ofAddress = overrides.stream()
                    .filter(override -> !isOfIncarnation(override))
                    .findFirst()
                    .orElse(MissingNode.getInstance());
            Map<String, String> disabling = disabling(terminal, server, ofAddress, expiry);
            Address target = Address.of(known.path("instance"));
            long others = instances(terminal, server).stream()
                    .filter(row -> Json.text(row, "state").equals("serving")
                            && row.at("/shown/weight").asDouble(0) > 0)
                    .filter(row -> !Address.of(row).isSameAs(target))
                    .count();
            if (known.path("lastServing").asBoolean(false)) {
                Withdrawal.warnOfEmptied(terminal, known.at("/instance/service"));
            }
            if (withdrawal.dryRun) {
                format.print(
                        terminal,
                        known.asObject().put("otherServingInstances", others),
                        "would disable " + target + " (other serving instances: " + others + ")");
                return others == 0 ? 1 : 0;
            }
            for (JsonNode override : overrides) {
                if (isOfIncarnation(override) && Json.text(override, "enabled").equals("true")) {
                    // The narrower scope would win.
                    rewrite(terminal, server, override, Map.of());
                }
            }
            rewrite(terminal, server, ofAddress, disabling);
            JsonNode result = explained(terminal, server);
            warnOfOtherServices(terminal, server);
            Call holders = aboutInstance(terminal, "GET", "consumers");
            return Wait.report(
                    terminal,
                    format,
                    result,
                    Json.text(result, "text"),
                    wait == null ? null : () -> Withdrawal.await(terminal, server, wait, holders, "disabled"));
        }

        /** Returns the parameters that disable an address, and leave its weight and metadata their expiry. */
        private static Map<String, String> disabling(
                Terminal terminal, RemoteServer server, JsonNode override, Map<String, String> expiry)
                throws IOException, InterruptedException {
            String life = expiry.get("expiresAfterSeconds");
            long ofRest = override.path("expiresAtMillis").asLong(0);
            Map<String, String> params = new HashMap<>(Map.of("enabled", "false"));
            boolean tunes = override.has("weight") || !override.path("metadata").isEmpty();
            if (!tunes || (life == null && ofRest == 0)) {
                params.putAll(expiry);
            } else if (storesTwoExpiries(server)) {
                params.putAll(
                        life == null
                                ? Map.of("enabledExpiresAtMillis", "0")
                                : Map.of("enabledExpiresAfterSeconds", life));
            } else if (life == null) {
                terminal.note(
                        "until the upgrade is finalized, a disabling ends with the weight or metadata of its address, at "
                                + Table.time(ofRest));
            } else {
                throw new CommandFailure("--for: would also end the weight or metadata of this address's override"
                        + " (expected: a finalized upgrade to 2.1.0; or no --for, and enable later)");
            }
            return params;
        }

        /** A server of 2.0.0 would ignore the second one. This check goes in 2.2.0. */
        private static boolean storesTwoExpiries(RemoteServer server) throws IOException, InterruptedException {
            return server.call(Call.get("v3/admin/core/state/summary").with("visible", true))
                    .path("members")
                    .valueStream()
                    .anyMatch(member -> member.at("/figures/featureLevel").asInt(0) >= FeatureLevel.VERSION_2_1);
        }
    }

    @Command(
            description = {
                "Puts a disabled instance back into traffic.",
                "Exits with 1 if the wait times out, or if the address is neither disabled nor registered."
            },
            footer = "registry enable -n prod stock 10.0.0.7:8080 --wait --timeout 5m")
    public static final class Enable extends InstanceCommand {

        @Option(names = "--wait", description = "Returns when a process has registered the address, and serves.")
        private boolean waits;

        @Option(names = "--timeout", paramLabel = "TIME", description = "Of the wait. Default: 60s.")
        private String timeout = "";

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Wait wait = Wait.of(waits, timeout);
            RemoteServer server = options.connectToChange(terminal, namespace);
            List<JsonNode> disabling = overrides(terminal, server).stream()
                    .filter(override -> Json.text(override, "enabled").equals("false"))
                    .toList();
            for (JsonNode override : disabling) {
                rewrite(terminal, server, override, Map.of());
            }
            if (wait == null) {
                JsonNode result = explained(terminal, server);
                format.print(terminal, result, Json.text(result, "text"));
                return disabling.isEmpty() && Json.text(result, "reason").equals("not-registered") ? 1 : 0;
            }
            Wait.Outcome outcome = wait.poll(
                    terminal,
                    server,
                    aboutInstance(terminal, "GET", "explain"),
                    answer -> Set.of("serving", "warming").contains(Json.text(answer, "reason"))
                            ? ""
                            : Json.required(answer, "text"));
            return Wait.report(
                    terminal,
                    format,
                    outcome.answer().isObject() ? outcome.answer() : JsonNodeFactory.instance.objectNode(),
                    outcome.confirmed() ? Json.text(outcome.answer(), "text") : "timed out: " + outcome.obstacle(),
                    outcome::json);
        }
    }
}
