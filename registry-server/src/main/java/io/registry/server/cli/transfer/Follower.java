package io.registry.server.cli.transfer;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.Entry;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the changes of the source's entries, and says once what it does about each. A round writes one
 * {@link Batch} for each namespace.
 *
 * <p><b>Threading</b>: one thread.
 */
final class Follower {

    /** Every so many rounds it looks for namespaces that were never created, and for new gray releases in Nacos. */
    private static final int ROUNDS_PER_SEARCH = 5;

    /** Nacos lists no gray releases, so each entry costs calls. */
    private static final int SEARCHED_PER_ROUND = 50;

    private final Namespaces namespaces;
    private final Entries entries;
    private final Options options;
    private final Marks marks;
    private final Supplier<Pass> passes;
    private final Consumer<String> log;

    /** The outlines of both sides when an entry that still differs was last dealt with. */
    private final Map<ConfigKey, String> handled = new HashMap<>();

    /** The last failure of whatever is failing, so that a repetition is not shown. */
    private final Map<String, String> failures = new HashMap<>();

    /** By namespace, the deletions that wait for a round without further ones. */
    private final Map<String, Loss> losses = new HashMap<>();

    /** The entries for which Nacos is yet to be asked about gray releases. */
    private final Queue<ConfigKey> unsearched = new ArrayDeque<>();

    /** By entry, what its gray releases came to when they were last dealt with. */
    private final Map<ConfigKey, Set<String>> said = new HashMap<>();

    private final Set<String> releaseNotes = new HashSet<>();
    private List<String> notes;
    private long rounds;
    private long roundOfReload;

    Follower(Namespaces namespaces, Entries entries, Supplier<Pass> passes, Consumer<String> log) {
        this.passes = passes;
        this.namespaces = namespaces;
        this.entries = entries;
        this.options = entries.options();
        this.marks = entries.marks();
        this.notes = marks.notes();
        this.log = log;
    }

    /** The entries that the source had when it began to lose some, and those that it lacks. */
    private record Loss(Set<ConfigKey> before, Set<ConfigKey> gone) {}

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    void round() throws InterruptedException {
        boolean searches = ++rounds % ROUNDS_PER_SEARCH == 0;
        boolean queues = searches && unsearched.isEmpty() && new ReleaseApi(entries.source()).isNacos();
        List<ConfigKey> searched = Stream.generate(unsearched::remove)
                .limit(Math.min(unsearched.size(), SEARCHED_PER_ROUND))
                .toList();
        try {
            attempt("new namespaces", namespaces::findNew);
            if (searches) {
                attempt("namespaces that were never created", namespaces::findUnlisted);
            }
            for (String namespace : namespaces.pending()) {
                attempt("namespace " + namespace, () -> namespaces.create(namespace));
            }
            for (String namespace : namespaces.ids()) {
                attempt("entries in " + namespace, () -> follow(namespace, queues, searched));
            }
            succeeded("following");
        } catch (IOException e) {
            failed("following", e.getMessage());
        }
        marks.save();
        List<String> before = notes;
        notes = marks.notes();
        notes.stream().filter(note -> !before.contains(note)).forEach(log);
    }

    /** Only an outage ends the round. */
    private void attempt(String what, Step step) throws IOException, InterruptedException {
        try {
            step.run();
            succeeded(what);
        } catch (RemoteException e) {
            if (e.isOutage()) {
                throw e;
            }
            failed(what, e.getMessage());
        }
    }

    private void succeeded(String what) {
        if (failures.remove(what) != null) {
            log.accept(what + ": works again");
        }
    }

    private void failed(String what, @Nullable String cause) {
        String reason = String.valueOf(cause);
        if (!reason.equals(failures.put(what, reason))) {
            log.accept(what + ": failed, and is tried again: " + reason);
        }
    }

    private void follow(String namespace, boolean queues, List<ConfigKey> searched)
            throws IOException, InterruptedException {
        Map<ConfigKey, Listed> theirs = entries.index(entries.source(), namespace);
        Map<ConfigKey, Listed> ours = entries.index(entries.target(), namespace);
        if (queues) {
            unsearched.addAll(theirs.keySet());
        }
        Set<ConfigKey> seen = entries.seenIn(namespace);
        Set<ConfigKey> gone = new HashSet<>(seen);
        gone.removeAll(theirs.keySet());
        Loss known =
                Objects.requireNonNullElseGet(losses.remove(namespace), () -> new Loss(Set.copyOf(seen), Set.of()));
        // A large deletion spans rounds, and is judged as a whole.
        boolean losing = !known.gone().containsAll(gone);
        if (losing) {
            losses.put(namespace, new Loss(known.before(), gone));
        }
        if (losing && entries.keepsSetsWhole()) {
            // The other changes may belong to the same change set as a deletion.
            return;
        }
        boolean dropped = !losing && Entries.isSharpDrop(known.before(), theirs.keySet());
        seen.addAll(theirs.keySet());
        Set<ConfigKey> keys = new TreeSet<>(losing ? theirs.keySet() : seen);
        if (dropped) {
            seen.retainAll(theirs.keySet());
        }
        String doubt = !dropped
                ? ""
                : theirs.isEmpty() ? "has no entry left there" : "dropped " + gone.size() + " entries there at once";
        new Round(namespace, theirs, ours, doubt).copy(keys);
        // While entries are vanishing, the source may be losing data that it will get back.
        if (!losing && !dropped) {
            entries.forgetAbsent(namespace, theirs.keySet(), ours.keySet());
        }
        attempt("gray releases in " + namespace, () -> followReleases(namespace, searched, theirs, ours));
    }

    private void followReleases(
            String namespace, List<ConfigKey> searched, Map<ConfigKey, Listed> theirs, Map<ConfigKey, Listed> ours)
            throws IOException, InterruptedException {
        Releases releases = new Releases(entries, namespace);
        Set<ConfigKey> keys = new TreeSet<>(releases.keys());
        searched.stream().filter(theirs::containsKey).forEach(keys::add);
        for (ConfigKey key : keys) {
            Pass pass = passes.get();
            releases.settle(
                    pass,
                    theirs.getOrDefault(key, entries.source().place(key)),
                    ours.getOrDefault(key, entries.target().place(key)));
            marks.save();
            Set<String> before = Objects.requireNonNullElse(said.remove(key), Set.of());
            pass.outcomes().forEach((item, outcome) -> {
                String line = item + ": " + outcome.reason();
                if (outcome.isCopied()) {
                    log.accept(item + ": copied");
                } else if (outcome.state() == Pass.State.WITHDRAWN) {
                    log.accept(line + ", and so at the target");
                } else if (outcome.state() != Pass.State.EQUAL) {
                    said.computeIfAbsent(key, any -> new HashSet<>()).add(line);
                    if (!before.contains(line)) {
                        log.accept(line);
                    }
                }
            });
            pass.notes().stream().filter(releaseNotes::add).forEach(log);
        }
    }

    /** What looks like an edit at the target may be the copy of another run, whose mark then shows it. */
    private Change change(Item item, Values theirs, Values ours) throws RemoteException, InterruptedException {
        boolean edited = !ours.fingerprint().equals(marks.of(item))
                && !ours.fingerprint().equals(theirs.fingerprint());
        if (edited && roundOfReload < rounds) {
            marks.reload();
            roundOfReload = rounds;
        }
        return marks.change(item, theirs, ours);
    }

    /** A source that was restored from a backup lacks the later entries, and their copies may be the last ones. */
    private boolean isLost(Listed absent) throws RemoteException, InterruptedException {
        return !entries.source().isNacos()
                && entries.source().versions(absent).stream()
                        .filter(version -> version.field("grayName").isEmpty())
                        .limit(1)
                        .noneMatch(Entry::isDeletion);
    }

    private static String outlines(Listed from, Listed to) {
        return EntryCopy.outline(from) + " " + EntryCopy.outline(to);
    }

    /** One round in one namespace. */
    private final class Round {
        private final String namespace;
        private final Map<ConfigKey, Listed> theirs;
        private final Map<ConfigKey, Listed> ours;
        private final String doubt;
        private final Batch batch = new Batch(entries.source(), entries.target(), this::ended);
        private final List<String> lines = new ArrayList<>();

        /** {@code doubt} is why the source may have lost its data, or empty. */
        Round(String namespace, Map<ConfigKey, Listed> theirs, Map<ConfigKey, Listed> ours, String doubt) {
            this.namespace = namespace;
            this.theirs = theirs;
            this.ours = ours;
            this.doubt = doubt;
        }

        void copy(Set<ConfigKey> keys) throws RemoteException, InterruptedException {
            List<Listed> due = new ArrayList<>();
            for (ConfigKey key : keys) {
                Listed from = theirs.getOrDefault(key, entries.source().place(key));
                String outline = EntryCopy.outline(from);
                if (outline.equals(EntryCopy.outline(to(key)))
                        && marks.of(EntryCopy.item(key)).startsWith(outline)) {
                    handled.remove(key);
                    settled(key, "");
                } else if (outlines(from, to(key)).equals(handled.get(key))) {
                    settled(key, "");
                } else {
                    handled.remove(key);
                    due.add(from);
                }
            }
            try {
                for (int done = 0; done < due.size(); ) {
                    done += entries.keepsSetsWhole()
                            ? reconcileTogether(due.subList(done, due.size()))
                            : reconcileAlone(due.get(done));
                }
                batch.send();
            } finally {
                if (!lines.isEmpty()) {
                    marks.save();
                    lines.forEach(log);
                }
            }
        }

        private Listed to(ConfigKey key) {
            return ours.getOrDefault(key, entries.target().place(key));
        }

        /** Returns how many it has dealt with. A failure holds back all. */
        private int reconcileTogether(List<Listed> due) throws RemoteException, InterruptedException {
            Snapshot snapshot = Snapshot.read(entries, due, theirs);
            for (Listed from : due.subList(0, snapshot.count())) {
                reconcile(from, snapshot.present().get(from.key()));
            }
            return snapshot.count();
        }

        private int reconcileAlone(Listed from) throws RemoteException, InterruptedException {
            try {
                reconcile(from, EntryCopy.read(entries.source(), from));
            } catch (RemoteException e) {
                if (e.isOutage()) {
                    throw e;
                }
                failed(EntryCopy.item(from.key()).toString(), e.getMessage());
            }
            return 1;
        }

        /** Goes by what both sides return, because a list may be incomplete or outdated. */
        private void reconcile(Listed from, @Nullable EntryCopy wanted) throws RemoteException, InterruptedException {
            if (wanted == null && from.present()) {
                // The 404 may be a proxy's. The next list shows whether it was deleted.
                throw RemoteException.unusable(Entries.NOT_RETURNED);
            }
            ConfigKey key = from.key();
            Item item = EntryCopy.item(key);
            EntryCopy present = EntryCopy.read(entries.target(), to(key));
            Values source = EntryCopy.values(wanted);
            Values target = EntryCopy.values(present);
            Change change = change(item, source, target);
            if (change == Change.NONE) {
                marks.set(item, source);
                settled(key, "");
            } else if (wanted == null) {
                String stays = whyItStays(from, change);
                if (stays.isEmpty()) {
                    batch.add(new Batch.Write(to(key), present, null, "deleted at the source, and so at the target"));
                } else {
                    settled(key, stays);
                }
            } else if (change.isCopied(item, options, target.isNewerThan(source))) {
                String said = change == Change.NEW || change == Change.AT_SOURCE
                        ? "copied"
                        : change.text + "; the target's is replaced";
                batch.add(new Batch.Write(to(key), present, wanted, said));
            } else {
                handled.put(key, outlines(from, to(key)));
                settled(
                        key,
                        change == Change.AT_TARGET || present == null
                                ? change.text + "; it stays so, and the sides differ"
                                : change.text + "; the target's stays, since "
                                        + (options.overwrite() ? "it is newer" : "only --overwrite replaces it"));
            }
        }

        /** Returns the empty text if the copy of an absent entry is to be deleted. */
        private String whyItStays(Listed absent, Change change) throws RemoteException, InterruptedException {
            String stays = "deleted at the source; it stays at the target, ";
            if (!options.overwrite()) {
                return stays + "since only --overwrite deletes";
            }
            if (change != Change.DELETED_AT_SOURCE) {
                return stays + "where it was edited";
            }
            if (!doubt.isEmpty()) {
                return stays + "since the source " + doubt + " and may have lost its data";
            }
            return isLost(absent)
                    ? "absent at the source; it stays at the target, since the source has no record of a deletion"
                            + " and may have lost it"
                    : "";
        }

        private void ended(Batch.Write write, @Nullable String refusal) {
            ConfigKey key = write.place().key();
            if (refusal == null) {
                marks.set(EntryCopy.item(key), EntryCopy.values(write.wanted()));
                settled(key, write.said());
            } else {
                failed(EntryCopy.item(key).toString(), refusal);
            }
        }

        private void settled(ConfigKey key, String said) {
            String item = EntryCopy.item(key).toString();
            succeeded(item);
            if (!said.isEmpty()) {
                lines.add(item + ": " + said);
            }
            if (!theirs.containsKey(key)) {
                entries.seenIn(namespace).remove(key);
                handled.remove(key);
            }
        }
    }
}
