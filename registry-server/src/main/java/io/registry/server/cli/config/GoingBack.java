package io.registry.server.cli.config;

import io.registry.api.text.SavedText;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.Workers;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.push.ListenerState;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.syntax.Syntax;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Brings an earlier text back so that it reaches Nacos clients. Once a listener of nacos-client has thrown, it is not called
 * for the text that it had before, and Spring Cloud Alibaba keeps the bad values. So where that may be the case, the
 * earlier text is first written with an empty line in front. The console does the same in {@code going-back.js}.
 * Thread-safe.
 */
record GoingBack(Terminal terminal, EntryStore store) {

    private static final Duration DELIVERY_MAX = Duration.ofSeconds(10);
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private interface Write {
        boolean run() throws IOException, InterruptedException;
    }

    /** Returns whether anything was written, as the other writes do. */
    boolean rollBack(ConfigKey key, @Nullable Entry before, Entry version) throws IOException, InterruptedException {
        boolean ciphertext =
                version.isEncrypted() && ConfigOperator.md5(version.text()).equals(version.md5());
        Draft earlier = new Draft(key, version.text(), Map.of("type", version.field("type")));
        Audience audience =
                before == null || ciphertext || !version.field("grayName").isEmpty() || !takesEmptyLine(earlier, before)
                        ? null
                        : audience(key, "", Audience::mayRetry);
        if (before == null || audience == null) {
            return store.rollBack(key, before, version);
        }
        Entry between = publishPadded(earlier, before, audience);
        return second(key, before, between, () -> {
            // The first write may have pushed the version out of the history.
            boolean kept = EntryStore.retrying(
                    () -> store.client().findVersion(store.client().place(key), version.id()) != null);
            return kept ? store.rollBack(key, between, version) : store.put(withDetails(earlier, version), between);
        });
    }

    /** A rollback also brings back what the entry had beside its text. */
    private static Draft withDetails(Draft earlier, Entry version) throws RemoteException {
        JsonNode then = Json.embedded(version.json(), "extInfo");
        return new Draft(
                earlier.key(),
                earlier.text(),
                Map.of(
                        "type", version.field("type"),
                        "appName", version.field("appName"),
                        "desc", Json.text(then, "c_desc"),
                        "configTags", Json.text(then, "config_tags")));
    }

    /** Returns the listeners if a draft brings an earlier text back while one of them retries; else null. */
    @Nullable
    Audience stuck(Draft draft, @Nullable Entry before) throws InterruptedException {
        return before != null && takesEmptyLine(draft, before) && mayBeEarlier(draft)
                ? audience(draft.key(), "", Audience::retries)
                : null;
    }

    /** Spares most publications the question to all members. The MD5 of an encrypted version does not tell. */
    private boolean mayBeEarlier(Draft draft) throws InterruptedException {
        String md5 = ConfigOperator.md5(draft.text());
        try {
            return store.client().versions(store.client().place(draft.key())).stream()
                    .anyMatch(each -> each.md5().equals(md5) || each.isEncrypted());
        } catch (RemoteException e) {
            // Without the history, the listeners alone decide.
            return true;
        }
    }

    boolean put(Draft draft, @Nullable Entry before) throws IOException, InterruptedException {
        return put(draft, before, stuck(draft, before));
    }

    /** Takes the result of {@link #stuck}. */
    boolean put(Draft draft, @Nullable Entry before, @Nullable Audience stuck)
            throws IOException, InterruptedException {
        if (before == null || stuck == null) {
            return store.put(draft, before);
        }
        Entry between = publishPadded(draft, before, stuck);
        return second(draft.key(), before, between, () -> store.put(draft, between));
    }

    boolean stop(ConfigKey key, Entry release) throws IOException, InterruptedException {
        Audience audience = audience(key, release.field("grayName"), Audience::mayRetry);
        Entry base = audience == null ? null : store.read(key);
        if (audience == null || base == null || base.showsCiphertext()) {
            return store.stop(key, release);
        }
        Draft earlier = new Draft(key, base.text(), Map.of("type", base.field("type")));
        if (!takesEmptyLine(earlier, release)) {
            return store.stop(key, release);
        }
        Draft padded = padded(earlier);
        Entry between = first(padded, release, audience, () -> store.replaceText(key, release, padded));
        return second(key, release, between, () -> store.stop(key, between));
    }

    /** In other formats, an empty line may change the meaning. */
    private static boolean takesEmptyLine(Draft earlier, Entry present) {
        Syntax syntax = Syntax.of(
                earlier.details().getOrDefault("type", present.field("type")),
                earlier.key().dataId());
        return (syntax == Syntax.YAML || syntax == Syntax.PROPERTIES || syntax == Syntax.JSON)
                && !earlier.hasTextOf(present)
                && !present.showsCiphertext()
                && earlier.details().getOrDefault(Entry.DATA_KEY, "").isEmpty();
    }

    private static Draft padded(Draft draft) {
        String body = SavedText.stripBom(draft.text());
        String mark = draft.text().substring(0, draft.text().length() - body.length());
        return new Draft(draft.key(), mark + "\n" + body, draft.details());
    }

    /** Returns the listeners if they need the first write; else null. Nothing here may stop the way back. */
    private @Nullable Audience audience(ConfigKey key, String release, Predicate<Audience> needs)
            throws InterruptedException {
        try {
            Audience audience = EntryStore.retrying(() -> Audience.of(store, key, release));
            return needs.test(audience) ? audience : null;
        } catch (RemoteException e) {
            if (!e.isUnknownCall()) {
                terminal.note(
                        Entry.name(key) + ": cannot tell whether a listener retries: " + CommandFailure.ofCall(e));
            }
            return null;
        }
    }

    private Entry publishPadded(Draft earlier, Entry before, Audience audience)
            throws IOException, InterruptedException {
        Draft padded = padded(earlier);
        return first(padded, before, audience, () -> store.put(padded, before));
    }

    /** Writes the padded text, and waits for its listeners. Returns what the second write replaces. */
    private Entry first(Draft padded, Entry before, Audience audience, Write write)
            throws IOException, InterruptedException {
        String name = Entry.name(padded.key());
        try {
            var unused = write.run();
        } catch (CommandFailure e) {
            if (!Entry.isUntouched(before, read(padded.key(), audience.release()))) {
                throw e;
            }
            terminal.note(
                    name + ": going back in one write, which may not reach a Nacos client whose refresh has failed: "
                            + e.getMessage());
            return before;
        }
        Entry written = read(padded.key(), audience.release());
        if (written == null || !padded.hasTextOf(written)) {
            throw new CommandFailure(EntryStore.CHANGED_MEANWHILE);
        }
        terminal.note(name + ": first wrote the earlier text with an empty line in front,"
                + " since a Nacos client whose refresh has failed would ignore it otherwise");
        if (!awaitDelivery(padded.key(), audience, written.md5())) {
            terminal.note(name + ": not all listeners confirmed that within " + DELIVERY_MAX.toSeconds()
                    + " s; check their applications");
        }
        return written;
    }

    private @Nullable Entry read(ConfigKey key, String release) throws RemoteException, InterruptedException {
        return release.isEmpty() ? store.read(key) : store.read(key, release);
    }

    private boolean awaitDelivery(ConfigKey key, Audience before, String md5) throws InterruptedException {
        long start = terminal.nanos();
        do {
            Workers.pause(INTERVAL);
            try {
                Audience now = Audience.of(store, key, before.release());
                // A long poll is not listed while its client takes the text.
                if (now.isAbout(md5) && !now.has(ListenerState.BEHIND) && now.total() >= before.total()) {
                    return true;
                }
            } catch (RemoteException e) {
                if (!e.isTransient()) {
                    return false;
                }
            }
        } while (terminal.nanos() - start < DELIVERY_MAX.toNanos());
        return false;
    }

    /** A failure says what the first write has left behind. */
    private boolean second(ConfigKey key, Entry before, Entry between, Write write)
            throws IOException, InterruptedException {
        boolean padded = !Entry.isUntouched(before, between);
        try {
            return write.run() || padded;
        } catch (IOException e) {
            if (padded) {
                terminal.note(Entry.name(key) + ": the first write was made, but the second one has failed");
            }
            throw e;
        }
    }
}
