package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Printable;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Call;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

@Command(
        description = {
            "Takes a change set back as one change, and prints the differences.",
            "Changes nothing, and exits with 2, if one of its entries has changed since."
        },
        footer = "registry config undo -n prod 9f2c4e0a1b7d3c55 --wait")
public final class UndoCommand extends ConfigCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "ID",
            description = "As config apply or config history prints it. The sets of one commit: the newest first.")
    private List<String> ids = new ArrayList<>();

    @Option(names = "--dry-run", description = "Only prints the differences.")
    private boolean dryRun;

    @Mixin
    Message message = new Message();

    @Mixin
    ShowSecrets secrets = new ShowSecrets();

    @Mixin
    ChangeWait wait = new ChangeWait();

    @Mixin
    Format format = new Format();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        wait.check(dryRun);
        String within = namespace.get(terminal);
        EntryStore store = storeToChange(terminal, message.text);
        ObjectNode result = JsonNodeFactory.instance.objectNode().put("namespaceId", within);
        ArrayNode entries = result.putArray("entries");
        ArrayNode changeSets = result.putArray("changeSets");
        // Of each entry afterwards; empty for an absent one.
        Map<ConfigKey, String> md5s = new HashMap<>();
        List<ListenerWatch> watches = new ArrayList<>();
        for (String id : ids) {
            for (Entry row : preview(terminal, store, within, id)) {
                ConfigKey key = row.key(within);
                md5s.put(key, row.md5());
                watches.add(new ListenerWatch(
                        store, key, null, now -> (now == null ? "" : now.md5()).equals(md5s.get(key))));
                entries.add(row.json().asObject().without("md5"));
            }
        }
        if (!format.isJson()) {
            entries.forEach(row -> terminal.out().print(Printable.text(Json.text(row, "diff"))));
        }
        for (Entry release : EntryStore.retrying(() -> store.client().releases(within))) {
            if (md5s.containsKey(release.key(within))) {
                new GrayWarnings(terminal, List.of(release.field("grayName"))).unreached(release.key(within));
            }
        }
        wait.expect(watches);
        List<String> made = dryRun ? List.of() : undo(terminal, store, within, md5s);
        made.forEach(id -> changeSets.insert(0, id));
        if (!made.isEmpty()) {
            String[] words =
                    Stream.concat(Stream.of("config", "undo"), made.stream()).toArray(String[]::new);
            wait.goBackWith(server.command(terminal, namespace, words));
        }
        boolean changes = entries.valueStream().anyMatch(row -> row.has("diff"));
        String outcome = !changes ? "already undone" : dryRun ? "would undo" : "undone";
        String line = outcome + " " + String.join(" ", ids) + (made.isEmpty() ? "" : " by " + String.join(" ", made));
        return wait.report(terminal, format, result.put("result", outcome), line, true);
    }

    private static Call call(String method, String namespace, String id) {
        return Call.of(method, Versions.PATH + "/undo")
                .with("namespaceId", namespace)
                .with("id", id);
    }

    /** Returns what happens to each entry of a set, with the difference if it changes. */
    private List<Entry> preview(Terminal terminal, EntryStore store, String within, String id)
            throws RemoteException, InterruptedException {
        List<Entry> rows = rows(EntryStore.retrying(() -> store.server().call(call("GET", within, id))));
        Versions versions = new Versions(store, secrets.masks(terminal));
        Map<String, String> differences = new HashMap<>();
        versions.ofChangeSet(within, id).forEach(each -> differences.put(each.name(), versions.difference(each, true)));
        rows.stream()
                .filter(row -> !row.field("action").equals("unchanged"))
                .forEach(row -> row.json().asObject().put("diff", differences.getOrDefault(row.name(), "")));
        return rows;
    }

    private static List<Entry> rows(JsonNode answer) {
        return answer.path("entries").valueStream().map(Entry::new).toList();
    }

    /** Returns the ids of the new sets, the newest first. The server lets a repetition succeed. */
    private List<String> undo(Terminal terminal, EntryStore store, String within, Map<ConfigKey, String> md5s)
            throws CommandFailure, InterruptedException {
        List<String> made = new ArrayList<>();
        for (String id : ids) {
            Call call = store.explained(call("POST", within, id)).withTimeout(EntryStore.ROLLBACK_MAX);
            try {
                JsonNode answer = EntryStore.retrying(() -> store.server().call(call));
                store.report("", answer);
                rows(answer).forEach(row -> md5s.put(row.key(within), row.md5()));
                if (answer.has("id")) {
                    made.add(0, Json.text(answer, "id"));
                }
            } catch (RemoteException e) {
                if (!made.isEmpty()) {
                    terminal.note("the change sets named before " + id + " are undone");
                }
                boolean doubt = e.isInDoubt() || EntryStore.mayPass(e);
                throw new CommandFailure(CommandFailure.ofCall(e)
                        + (doubt ? "; the change may have been made, and the command can be repeated" : ""));
            }
        }
        return made;
    }
}
