package io.registry.server.cli.config;

import io.registry.proto.json.Utf8Json;
import io.registry.server.cli.config.Plan.Step;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Workers;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.Heal;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Sends steps as change sets. What the server holds against an entry goes into {@code errors}, by the entry's name. */
record Commit(EntryStore store, String namespace, Map<String, String> errors) {

    private static final String PATH = ConfigClient.V3 + "/changes";

    /** The JSON around the entries of a set. */
    private static final int FRAME_BYTES = 16;

    /**
     * What has become of a set.
     *
     * @param id empty if the server has given none
     */
    record Outcome(boolean written, String id) {}

    /** What each entry of a set must still have. */
    private enum Expect {
        NOTHING,
        CONTENT,
        /** Also its time of change, so that a second copy does not undo somebody's rollback of the first. */
        VERSION
    }

    /** Writes one entry if it is still as it was read. Returns false if somebody else has made the same change. */
    static boolean put(EntryStore store, Draft draft, @Nullable Entry before) throws IOException, InterruptedException {
        Commit commit = new Commit(store, draft.key().namespace(), new HashMap<>());
        Outcome outcome = commit.send(List.of(new Step(draft.key(), before, draft)));
        if (!commit.errors.isEmpty()) {
            throw new CommandFailure(String.join("; ", commit.errors.values()));
        }
        return outcome.written();
    }

    /** Divides steps into few sets that the server takes. */
    List<List<Step>> sets(List<Step> steps) throws RemoteException, InterruptedException {
        if (steps.size() <= 1) {
            return steps.isEmpty() ? List.of() : List.of(steps);
        }
        JsonNode limits = EntryStore.retrying(() -> store.server().call(Call.get(PATH + "/limits")));
        return divided(
                steps, limits.path("entries").asInt(1), limits.path("bytes").asInt(0));
    }

    /** A write goes into the first set with room. A deletion comes before no write. */
    private static List<List<Step>> divided(List<Step> steps, int entriesMax, int bytesMax) {
        List<List<Step>> sets = new ArrayList<>();
        List<Integer> room = new ArrayList<>();
        int firstOpen = 0;
        for (Step step : steps) {
            // A text that the server encrypts doubles.
            int bytes = (write(new Utf8Json(), step, Expect.VERSION).size() + 1) * (Draft.isSecret(step.key()) ? 2 : 1);
            int at = step.after() == null ? Math.max(0, sets.size() - 1) : firstOpen;
            while (at < sets.size() && (sets.get(at).size() >= entriesMax || room.get(at) < bytes)) {
                at++;
            }
            if (at == sets.size()) {
                sets.add(new ArrayList<>());
                room.add(bytesMax - FRAME_BYTES);
            }
            sets.get(at).add(step);
            room.set(at, room.get(at) - bytes);
            while (firstOpen < sets.size() && sets.get(firstOpen).size() >= entriesMax) {
                firstOpen++;
            }
        }
        return sets;
    }

    /** Asks what the server would refuse. {@code asReader} leaves out the permission to write. */
    void check(List<Step> steps, boolean asReader) throws RemoteException, InterruptedException {
        long created = steps.stream().filter(step -> step.before() == null).count();
        int done = 0;
        try (Progress progress = new Progress(store.terminal(), "asking the server")) {
            for (List<Step> set : divided(steps, ChangeSet.ENTRIES_MAX, ChangeSet.BYTES_MAX)) {
                progress.show(done + " of " + steps.size());
                noteErrors(
                        set,
                        call("/check", set, asReader ? Expect.NOTHING : Expect.CONTENT)
                                .with("asReader", asReader)
                                .with("newEntries", created));
                done += set.size();
            }
        }
    }

    private void noteErrors(List<Step> set, Call check) throws RemoteException, InterruptedException {
        try {
            for (JsonNode row : ask(check)) {
                if (row.has("error")) {
                    errors.put(
                            new Entry(row).name(),
                            Json.text(row, "problem").equals("conflict")
                                    ? "somebody else has changed it meanwhile, and it was left so"
                                    : "refused: " + Json.text(row, "error"));
                }
            }
        } catch (RemoteException e) {
            // A file that is too large for any call is alone in its set.
            if (set.size() > 1 || e.status() != 400 && e.status() != 413) {
                throw e;
            }
            errors.put(set.get(0).name(), CommandFailure.ofCall(e));
        }
    }

    private JsonNode ask(Call check) throws RemoteException, InterruptedException {
        return EntryStore.retrying(() -> store.server().call(check.asRead())).path("entries");
    }

    /** A set without a clear answer is sent again, since its conditions let only one copy through. */
    Outcome send(List<Step> set) throws IOException, InterruptedException {
        boolean inDoubt = false;
        for (int attempt = 1; ; attempt++) {
            Call call = call("", set, inDoubt ? Expect.VERSION : Expect.CONTENT)
                    .with("heal", Heal.RETRYING.externalName())
                    .withTimeout(EntryStore.ROLLBACK_MAX);
            try {
                JsonNode result = store.server().call(call);
                store.report("", result);
                return new Outcome(true, Json.text(result, "id"));
            } catch (RemoteException e) {
                inDoubt |= e.isInDoubt();
                if (attempt == EntryStore.ATTEMPTS || !EntryStore.mayPass(e)) {
                    return settle(set, e, inDoubt);
                }
                Workers.pause(EntryStore.PAUSE.multipliedBy(attempt));
            }
        }
    }

    /** Finds out what a refusal means. */
    private Outcome settle(List<Step> set, RemoteException refusal, boolean inDoubt)
            throws IOException, InterruptedException {
        String doubt = inDoubt ? "; the change may have been made, which the history shows" : "";
        try {
            if (refusal.status() == 409
                    && ask(call("/check", set, Expect.NOTHING))
                            .valueStream()
                            .allMatch(row -> Json.text(row, "action").equals("unchanged"))) {
                Optional<Entry> ours = inDoubt ? store.latestChange(set.get(0).key()) : Optional.empty();
                return new Outcome(
                        inDoubt,
                        ours.map(version -> version.field("changeSetId")).orElse(""));
            }
            if (!inDoubt && refusal.status() / 100 == 4) {
                noteErrors(set, call("/check", set, Expect.CONTENT));
            }
        } catch (RemoteException e) {
            throw new CommandFailure(CommandFailure.ofCall(inDoubt ? e : refusal) + doubt);
        }
        if (errors.isEmpty()) {
            throw new CommandFailure(CommandFailure.ofCall(refusal) + doubt);
        }
        return new Outcome(false, "");
    }

    private Call call(String path, List<Step> set, Expect expect) {
        Utf8Json body = new Utf8Json().beginObject().name("entries").beginArray();
        set.forEach(step -> write(body, step, expect));
        return store.explained(Call.of("POST", PATH + path))
                .with("namespaceId", namespace)
                .withJson(body.endArray().endObject());
    }

    private static Utf8Json write(Utf8Json json, Step step, Expect expect) {
        Entry before = step.before();
        Draft after = step.after();
        json.beginObject()
                .field("groupName", step.key().group())
                .field("dataId", step.key().dataId());
        if (expect != Expect.NOTHING) {
            json.field("expectedMd5", before == null ? "" : before.md5());
        }
        if (expect == Expect.VERSION && before != null) {
            json.field("expectedModifyTime", before.millis("modifyTime"));
        }
        if (after == null) {
            json.field("delete", true);
        } else {
            after.params(before).forEach(json::field);
        }
        return json.endObject();
    }
}
