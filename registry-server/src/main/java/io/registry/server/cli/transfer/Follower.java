package io.registry.server.cli.transfer;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.Entry;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.ArrayDeque;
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

/**
 * Copies the changes of the source's entries, and says once what it does about each.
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
            failed("following", e);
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
            failed(what, e);
        }
    }

    private void succeeded(String what) {
        if (failures.remove(what) != null) {
            log.accept(what + ": works again");
        }
    }

    private void failed(String what, IOException failure) {
        String reason = String.valueOf(failure.getMessage());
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
        boolean dropped = !losing && Entries.isSharpDrop(known.before(), theirs.keySet());
        seen.addAll(theirs.keySet());
        Set<ConfigKey> keys = new TreeSet<>(losing ? theirs.keySet() : seen);
        if (dropped) {
            seen.retainAll(theirs.keySet());
        }
        String doubt = !dropped
                ? ""
                : theirs.isEmpty() ? "has no entry left there" : "dropped " + gone.size() + " entries there at once";
        for (ConfigKey key : keys) {
            Item item = EntryCopy.item(key);
            Listed from = theirs.getOrDefault(key, entries.source().place(key));
            Listed to = ours.getOrDefault(key, entries.target().place(key));
            attempt(item.toString(), () -> {
                String outline = EntryCopy.outline(from);
                if (outline.equals(EntryCopy.outline(to)) && marks.of(item).startsWith(outline)) {
                    handled.remove(key);
                } else if (!outlines(from, to).equals(handled.get(key))) {
                    handled.remove(key);
                    String said = reconcile(item, from, to, doubt);
                    if (!said.isEmpty()) {
                        marks.save();
                        log.accept(item + ": " + said);
                    }
                }
                if (!theirs.containsKey(key)) {
                    seen.remove(key);
                    handled.remove(key);
                }
            });
        }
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

    /**
     * Reads both sides again, because a list may be incomplete or outdated. Returns what is to be said.
     *
     * @param doubt why the source may have lost its data, or empty
     */
    private String reconcile(Item item, Listed from, Listed to, String doubt)
            throws RemoteException, InterruptedException {
        EntryCopy wanted = EntryCopy.read(entries.source(), from);
        if (wanted == null && from.present()) {
            // The 404 may be a proxy's. The next list shows whether it was deleted.
            throw RemoteException.unusable(Entries.NOT_RETURNED);
        }
        EntryCopy present = EntryCopy.read(entries.target(), to);
        Values theirs = EntryCopy.values(wanted);
        Values ours = EntryCopy.values(present);
        Change change = change(item, theirs, ours);
        if (change == Change.NONE) {
            marks.set(item, theirs);
            return "";
        }
        if (wanted == null) {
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
            if (isLost(from)) {
                return "absent at the source; it stays at the target, since the source has no record of a deletion"
                        + " and may have lost it";
            }
            String md5 = Objects.requireNonNull(present).md5();
            entries.target().server().call(entries.target().removal(to, md5));
            marks.set(item, Values.ABSENT);
            return "deleted at the source, and so at the target";
        }
        if (change.isCopied(item, options, ours.isNewerThan(theirs))) {
            wanted.write(entries.target(), to, present);
            marks.set(item, theirs);
            return change == Change.NEW || change == Change.AT_SOURCE
                    ? "copied"
                    : change.text + "; the target's is replaced";
        }
        handled.put(from.key(), outlines(from, to));
        return change == Change.AT_TARGET || present == null
                ? change.text + "; it stays so, and the sides differ"
                : change.text + "; the target's stays, since "
                        + (options.overwrite() ? "it is newer" : "only --overwrite replaces it");
    }
}
