package io.registry.server.cli.config;

import io.registry.proto.codec.ConfigAnswers;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.Workers;
import io.registry.server.core.config.Heal;
import io.registry.server.core.config.WriteChecks;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.http.EntryName;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads entries and gray releases consistently, and writes them by compare-and-set, also across the loss of a member. Thread-safe.
 *
 * @param terminal gets the notes about rollbacks
 * @param message kept with each version; may be empty
 */
record EntryStore(ConfigClient client, Terminal terminal, String message) {

    /** The server itself waits for an election, so a few attempts are enough. */
    static final int ATTEMPTS = 4;

    static final Duration PAUSE = Duration.ofMillis(300);

    /** A member of 2.0.0 may wait 10 s between the two writes of a rollback. This goes in 2.2.0. */
    static final Duration ROLLBACK_MAX = Duration.ofSeconds(25);

    interface Read<T> {
        T get() throws RemoteException, InterruptedException;
    }

    RemoteServer server() {
        return client.server();
    }

    /** Returns the entries that the caller may read by name, without their texts, and without those that Dubbo writes. */
    SortedMap<String, Entry> list(String namespace, @Nullable String group)
            throws RemoteException, InterruptedException {
        Call call = client.listing(namespace)
                .with(group == null ? Map.of() : Map.of("groupName", group))
                .with("search", "accurate")
                .with("generated", false)
                .with("consistent", true);
        SortedMap<String, Entry> entries = new TreeMap<>();
        retrying(() -> server().list(call, Entry::new, Entry::name)).forEach(entry -> entries.put(entry.name(), entry));
        return entries;
    }

    boolean hasEntries(String namespace) throws RemoteException, InterruptedException {
        Call call = client.listing(namespace).with("pageNo", 1).with("pageSize", 1);
        return server().call(call).path("totalCount").asInt(0) > 0;
    }

    @Nullable
    Entry read(ConfigKey key) throws RemoteException, InterruptedException {
        return find(client.about("GET", ConfigClient.V3, key).with("consistent", true));
    }

    /** Returns null for an absent entry. The 404 of a proxy or a wrong path is an error. */
    @Nullable
    Entry find(Call call) throws RemoteException, InterruptedException {
        try {
            JsonNode detail = retrying(() -> server().call(call));
            Json.required(detail, "content");
            return new Entry(detail);
        } catch (RemoteException e) {
            if (e.status() != 404 || !e.reason().equals(ConfigAnswers.ABSENT)) {
                throw e;
            }
            return null;
        }
    }

    /** Returns those of a namespace's entries that exist, in few calls. {@code denied} gets the unreadable ones. */
    Map<ConfigKey, Entry> read(List<ConfigKey> keys, Consumer<ConfigKey> denied)
            throws RemoteException, InterruptedException {
        Map<ConfigKey, Entry> entries = new LinkedHashMap<>();
        try (Progress progress = new Progress(terminal, "reading")) {
            for (int done = 0; done < keys.size(); ) {
                progress.show(done + " of " + keys.size());
                String namespace = keys.get(done).namespace();
                Call call = ConfigClient.naming(
                        "/read", namespace, keys.subList(done, Math.min(keys.size(), done + EntryName.COUNT_MAX)));
                JsonNode answer = retrying(() -> server().call(call));
                answer.path("entries")
                        .valueStream()
                        .map(Entry::new)
                        .forEach(entry -> entries.put(entry.key(namespace), entry));
                answer.path("denied").forEach(name -> denied.accept(new Entry(name).key(namespace)));
                Json.required(answer, "count");
                done += Math.max(1, answer.path("count").asInt(0));
            }
        }
        return entries;
    }

    /** Returns the version that the latest change of the base text has left, if the history has it. */
    Optional<Entry> latestChange(ConfigKey key) throws RemoteException, InterruptedException {
        return retrying(() -> client.versions(client.place(key))).stream()
                .filter(version -> version.field("grayName").isEmpty())
                .findFirst();
    }

    /** Returns whether it was written, and not found to be so already. The other writes do the same. */
    boolean delete(ConfigKey key, Entry before, boolean heals) throws IOException, InterruptedException {
        Call call = client.removal(client.place(key), before.md5());
        return write(key, "", before, call, heals ? Heal.ALWAYS : null, Objects::isNull);
    }

    /** Takes the text of an absent entry from the listeners that still have one. No MD5 fits the condition. */
    void deleteLost(ConfigKey key) throws IOException, InterruptedException {
        write(key, "", null, client.removal(client.place(key), "absent"), null, Objects::isNull);
    }

    boolean rollBack(ConfigKey key, @Nullable Entry before, Entry version) throws IOException, InterruptedException {
        Call call = client.about("POST", "v3/admin/cs/history/rollback", key)
                .with("nid", version.field("id"))
                .with("casMd5", before == null ? "" : before.md5());
        return write(
                key,
                "",
                before,
                call,
                Heal.ALWAYS,
                now -> now != null && now.text().equals(version.text()));
    }

    /** Returns a gray release, or null. */
    @Nullable
    Entry read(ConfigKey key, String release) throws RemoteException, InterruptedException {
        return retrying(() -> client.release(key, release, true)).orElse(null);
    }

    /** {@code text} is the parameters of a publication, or empty if the text stays. */
    boolean putRelease(
            ConfigKey key, GrayRule rule, Map<String, String> text, @Nullable Entry before, Predicate<Entry> hasText)
            throws IOException, InterruptedException {
        Predicate<@Nullable Entry> wanted = now -> now != null && now.rule().equals(rule) && hasText.test(now);
        Call call = client.releaseChange(key, rule, before == null ? null : before.md5())
                .with(text);
        return !wanted.test(before) && write(key, rule.name(), before, call, null, wanted);
    }

    boolean stop(ConfigKey key, Entry release) throws IOException, InterruptedException {
        String name = release.field("grayName");
        return write(key, name, release, client.releaseStop(key, name, release.md5()), Heal.ALWAYS, Objects::isNull);
    }

    /** With the MD5 of the release, the server lets a repetition succeed too. */
    void promote(ConfigKey key, Entry release, @Nullable String casMd5) throws RemoteException, InterruptedException {
        Call call = explained(client.about("POST", ConfigClient.GRAY + "/promote", key))
                .with("grayName", release.field("grayName"))
                .with("grayMd5", release.md5())
                .with(casMd5 == null ? Map.of() : Map.of("casMd5", casMd5));
        var unused = retrying(() -> server().call(call));
    }

    /**
     * After a failure, a read tells what has happened. The write is sent again only if the entry is untouched; should
     * the first copy still arrive, the condition lets only one of them through.
     *
     * @param release the name of the gray release that is written; empty for the plain text
     * @param heal null for a write that is no rollback
     */
    private boolean write(
            ConfigKey key,
            String release,
            @Nullable Entry before,
            Call call,
            @Nullable Heal heal,
            Predicate<@Nullable Entry> wanted)
            throws IOException, InterruptedException {
        boolean inDoubt = false;
        for (int attempt = 1; ; attempt++) {
            RemoteException failure;
            try {
                if (heal == null) {
                    server().call(explained(call));
                } else {
                    report(
                            Entry.name(key) + ": ",
                            server().call(explained(call)
                                    .with("heal", heal.externalName())
                                    .withTimeout(ROLLBACK_MAX)));
                }
                return true;
            } catch (RemoteException e) {
                failure = e;
            }
            boolean conflict = failure.reason().equals(WriteChecks.CAS_FAILED);
            inDoubt |= failure.isInDoubt() && !conflict;
            if (!conflict && !mayPass(failure)) {
                throw stopped(failure, inDoubt);
            }
            Entry now;
            try {
                now = release.isEmpty() ? read(key) : read(key, release);
            } catch (RemoteException e) {
                throw stopped(e, inDoubt);
            }
            if (!Entry.isUntouched(before, now)) {
                if (wanted.test(now)) {
                    return inDoubt;
                }
                throw new CommandFailure("somebody else has changed it meanwhile, and it was left so"
                        + (inDoubt ? "; its history shows whether this change came first" : ""));
            }
            if (attempt == ATTEMPTS) {
                throw stopped(failure, inDoubt);
            }
            Workers.pause(PAUSE.multipliedBy(attempt));
        }
    }

    private static CommandFailure stopped(RemoteException failure, boolean inDoubt) {
        return new CommandFailure(CommandFailure.ofCall(failure) + (inDoubt ? "; the change may have been made" : ""));
    }

    void report(String prefix, JsonNode result) {
        if (result.has("warning")) {
            terminal.note(prefix + Json.text(result, "warning"));
        }
    }

    Call explained(Call call) {
        return message.isEmpty() ? call : call.with("message", message);
    }

    /** A cluster without a leader answers with 500, as Nacos does. */
    static boolean mayPass(RemoteException failure) {
        return failure.isTransient() || failure.status() == 500;
    }

    /** Silence is not retried: every address has been tried by then. */
    static <T> T retrying(Read<T> read) throws RemoteException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return read.get();
            } catch (RemoteException e) {
                if (attempt == ATTEMPTS || e.isUnanswered() || !mayPass(e)) {
                    throw e;
                }
                Workers.pause(PAUSE.multipliedBy(attempt));
            }
        }
    }
}
