package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Progress;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** Follows a walk over entries, which the server answers in parts. */
final class Scans {

    private Scans() {}

    /** The sums over all parts: the entries that the server has looked at, and those that a comparison has left out. */
    record Totals(int entries, int notCompared) {}

    /** Passes on each row. */
    static Totals follow(RemoteServer server, Call call, Progress progress, Consumer<JsonNode> rows)
            throws IOException, InterruptedException {
        int entries = 0;
        int notCompared = 0;
        String cursor = "";
        try (progress) {
            do {
                JsonNode answer = server.envelope(cursor.isEmpty() ? call : call.with("cursor", cursor));
                CommandFailure.requireAllMembers(answer);
                JsonNode part = answer.path("data");
                if (!part.path("rows").isArray()) {
                    throw new CommandFailure(CommandFailure.NO_REGISTRY);
                }
                part.path("rows").forEach(rows);
                entries += part.path("entries").asInt(0);
                notCompared += part.path("notCompared").asInt(0);
                progress.show(entries + " entries");
                cursor = Json.text(part, "cursor");
            } while (!cursor.isEmpty());
        }
        return new Totals(entries, notCompared);
    }
}
