package io.registry.server.cli.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.Durations;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The options and the wait of the commands that take instances out of traffic. */
final class Withdrawal {

    private static final Map<String, String> DOUBTS = Map.of(
            "udp",
            "they may miss the push over UDP, and poll every 10 s",
            "mirror",
            "they serve another site; drain and wait there too",
            "last-instance",
            "they may have kept it as the last instance of a service that it has left");

    @Option(names = "--dry-run", description = "Only shows what it would affect.")
    boolean dryRun;

    @Option(names = "--for", paramLabel = "TIME", description = "Puts it back into traffic after a time such as 30m.")
    private String life = "";

    @Option(names = "--wait", description = "Returns when no subscriber has it.")
    private boolean waits;

    @Option(names = "--timeout", paramLabel = "TIME", description = "Of the wait. Default: 60s.")
    private String timeout = "";

    boolean hasOptions() {
        return dryRun || waits || !(life + timeout).isEmpty();
    }

    /** Returns the parameters of the write; none if it lasts. */
    Map<String, String> expiry() throws UsageError {
        return life.isEmpty()
                ? Map.of()
                : Map.of(
                        "expiresAfterSeconds",
                        Long.toString(Durations.parse("--for", life).toSeconds()));
    }

    @Nullable
    Wait waiting() throws UsageError {
        return Wait.of(waits, timeout);
    }

    static void warnOfEmptied(Terminal terminal, JsonNode service) {
        terminal.note(Json.text(service, "groupName") + ServiceKey.SEPARATOR + Json.text(service, "serviceName")
                + " in " + Json.text(service, "namespaceId") + " has no other serving instance");
    }

    /**
     * Waits until the server confirms that no subscriber has the instances, and names those for which that proves
     * nothing. Returns the outcome as JSON.
     *
     * @param holders the query of consumers
     * @param state what stays in force if the time runs out
     */
    static ObjectNode await(Terminal terminal, RemoteServer server, Wait wait, Call holders, String state)
            throws RemoteException, InterruptedException {
        Wait.Outcome outcome = wait.poll(
                terminal,
                server,
                holders.with("pageSize", 1).with("verdict", true),
                answer -> answer.at("/verdict/confirmed").asBoolean(false)
                        ? ""
                        : Json.required(answer.path("verdict"), "obstacle"));
        if (!outcome.confirmed()) {
            terminal.note("timed out, and it stays " + state + ": " + outcome.obstacle());
            return outcome.json();
        }
        JsonNode unconfirmed = outcome.answer().path("unconfirmed");
        terminal.note("no subscriber has it" + (unconfirmed.isEmpty() ? "" : ", except perhaps:"));
        for (JsonNode group : unconfirmed) {
            String reason = Json.text(group, "reason");
            String names = group.path("consumers")
                    .valueStream()
                    .map(JsonNode::asString)
                    .collect(Collectors.joining(", "));
            terminal.note("  " + names + " (subscriptions: " + Json.text(group, "count") + "): "
                    + DOUBTS.getOrDefault(reason, reason));
        }
        terminal.note(
                "not awaited: clients that poll (HTTP, Eureka, DNS), caches (Spring Cloud's: 35 s), and other sites");
        return unconfirmed.isEmpty() ? outcome.json() : outcome.json().set("unconfirmed", unconfirmed);
    }
}
