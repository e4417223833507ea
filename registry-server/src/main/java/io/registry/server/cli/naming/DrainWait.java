package io.registry.server.cli.naming;

import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.Workers;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Waits until the server confirms a drain, and names the consumers for which that proves nothing. */
final class DrainWait {

    private static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Map<String, String> REASONS = Map.of(
            "udp",
            "they may miss the push over UDP, and poll every 10 s",
            "mirror",
            "they serve another site; drain and wait there too",
            "last-instance",
            "they may have kept it as the last instance of a service that it has left");

    /** {@code obstacle} is what is still in the way, or empty. */
    private record State(String obstacle, List<String> unconfirmed) {}

    private DrainWait() {}

    /** Returns false if the time runs out. */
    static boolean await(Terminal terminal, RemoteServer server, Map<String, String> target, Duration max)
            throws RemoteException, InterruptedException {
        long start = terminal.nanos();
        Call holders = Call.get(ServiceCommand.PATH + "consumers")
                .with(target)
                .with("pageSize", 1)
                .with("verdict", "true");
        State state = ask(server, holders);
        try (Progress progress = new Progress(terminal, "waiting")) {
            while (!state.obstacle().isEmpty()
                    && !max.minusNanos(terminal.nanos() - start).isNegative()) {
                progress.show(state.obstacle());
                Workers.pause(INTERVAL);
                state = ask(server, holders);
            }
        }
        if (!state.obstacle().isEmpty()) {
            terminal.note("timed out, and it stays drained: " + state.obstacle());
            return false;
        }
        terminal.note("no subscriber has it" + (state.unconfirmed().isEmpty() ? "" : ", except perhaps:"));
        state.unconfirmed().forEach(terminal::note);
        terminal.note(
                "not awaited: clients that poll (HTTP, Eureka, DNS), caches (Spring Cloud's: 35 s), and other sites");
        return true;
    }

    private static State ask(RemoteServer server, Call holders) throws RemoteException, InterruptedException {
        try {
            return read(server.envelope(holders));
        } catch (RemoteException e) {
            if (!e.isTransient()) {
                throw e;
            }
            return new State(String.valueOf(e.getMessage()), List.of());
        }
    }

    private static State read(JsonNode answer) throws RemoteException {
        List<String> unconfirmed = new ArrayList<>();
        for (JsonNode group : answer.at("/data/unconfirmed")) {
            String reason = Json.text(group, "reason");
            int count = group.path("count").asInt(0);
            String names = group.path("consumers")
                    .valueStream()
                    .map(JsonNode::asString)
                    .collect(Collectors.joining(", "));
            unconfirmed.add("  " + names + " (subscriptions: " + count + "): " + REASONS.getOrDefault(reason, reason));
        }
        JsonNode verdict = answer.at("/data/verdict");

        return new State(
                verdict.path("confirmed").asBoolean(false) ? "" : Json.required(verdict, "obstacle"), unconfirmed);
    }
}
