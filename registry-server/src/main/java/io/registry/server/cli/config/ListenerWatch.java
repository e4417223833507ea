package io.registry.server.cli.config;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.core.config.Heal;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.push.ListenerState;
import io.registry.server.remote.Entry;
import io.registry.server.remote.RemoteException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One text of a {@link ChangeWait}: who listened before it was written, and what they have made of it. For one thread. */
final class ListenerWatch {

    /** A long poll is not listed between two of its requests, so one read of the listeners is not enough. */
    static final int READS = 3;

    private static final int LINES_MAX = 20;

    private final EntryStore store;
    private final ConfigKey key;
    private final @Nullable GrayRule rule;
    private final Predicate<@Nullable Entry> isOurs;
    private final List<Listeners> before = new ArrayList<>();

    /** The last {@link #READS} reads since the write. */
    private final Deque<Listeners> after = new ArrayDeque<>();

    private String md5 = "";

    /** Why the last read says nothing about the text; empty if it does. */
    private String unread = "";

    /**
     * Creates one that has read nothing.
     *
     * @param rule null for the base text
     * @param isOurs whether the stored text, or null for none, is the one that the command writes
     */
    ListenerWatch(EntryStore store, ConfigKey key, @Nullable GrayRule rule, Predicate<@Nullable Entry> isOurs) {
        this.store = store;
        this.key = key;
        this.rule = rule;
        this.isOurs = isOurs;
    }

    private String release() {
        return rule == null ? "" : rule.name();
    }

    void readBefore() throws RemoteException, InterruptedException {
        before.add(EntryStore.retrying(
                () -> rule == null ? Listeners.of(store, key, "") : Listeners.planned(store, key, rule)));
    }

    boolean mayHaveListeners() {
        return before.stream()
                .anyMatch(each -> each.total() > 0 || !each.unreachable().isEmpty());
    }

    /** Learns the MD5 of what was written. That of an encrypted text is the server's choice. */
    void written() throws CommandFailure, RemoteException, InterruptedException {
        Entry stored = rule == null ? store.read(key) : store.read(key, rule.name());
        if (!isOurs.test(stored)) {
            throw new CommandFailure(Entry.name(key) + ": somebody else has changed it since, so nothing is awaited");
        }
        md5 = stored == null ? "" : stored.md5();
    }

    void readAfter() throws RemoteException, InterruptedException {
        Listeners now;
        try {
            now = Listeners.of(store, key, release());
        } catch (RemoteException e) {
            if (!e.isTransient()) {
                throw e;
            }
            unread = CommandFailure.ofCall(e);
            return;
        }
        unread = now.isAbout(md5) ? "" : "a member lacks the change, or somebody else has changed the entry since";
        if (unread.isEmpty()) {
            after.addLast(now);
            if (after.size() > READS) {
                after.removeFirst();
            }
        }
    }

    /** Returns what keeps the outcome open; empty if nothing does. */
    String obstacle() {
        Listeners now = after.peekLast();
        if (now == null || !unread.isEmpty()) {
            return unread;
        }
        if (!now.unreachable().isEmpty()) {
            return "members that do not answer: " + String.join(", ", now.unreachable());
        }
        if (now.has(ListenerState.BEHIND) || now.has(ListenerState.APPLYING)) {
            return "not all listeners have taken the text";
        }
        return gone().isEmpty() ? "" : "listeners are missing";
    }

    /** Returns whether a listener has the text, and its client cannot say more. */
    boolean needsObservation() {
        return !after.isEmpty() && after.getLast().has(ListenerState.RECEIVED);
    }

    private boolean reachesNobody() {
        return after.stream().allMatch(each -> each.total() == 0) && obstacle().isEmpty();
    }

    /** A release that reaches nobody has proved nothing. */
    boolean hasFailed() {
        return !after.isEmpty() && after.getLast().hasFailure() || rule != null && reachesNobody();
    }

    /** Describes the listeners from before the write that none of the last reads has. */
    private List<String> gone() {
        if (Stream.concat(before.stream(), after.stream())
                .anyMatch(each -> each.rows().size() < each.total())) {
            int missing = median(before.stream().map(Listeners::total))
                    - after.stream().mapToInt(Listeners::total).max().orElse(0);
            return missing > 0 ? List.of(missing + " listeners ended or were replaced") : List.of();
        }
        List<Map<String, Integer>> earlier =
                before.stream().map(ListenerWatch::byName).toList();
        Map<String, Integer> missing = new TreeMap<>();
        // A client that moves to another member can be listed twice for a moment.
        earlier.forEach(read -> read.keySet()
                .forEach(name -> missing.put(
                        name, Math.max(1, median(earlier.stream().map(each -> each.getOrDefault(name, 0)))))));
        after.stream()
                .map(ListenerWatch::byName)
                .forEach(read ->
                        missing.entrySet().removeIf(each -> read.getOrDefault(each.getKey(), 0) >= each.getValue()));
        return missing.keySet().stream()
                .map(name -> name + "  ended or was replaced")
                .toList();
    }

    private static int median(Stream<Integer> counts) {
        List<Integer> sorted = counts.sorted().toList();
        return sorted.get(sorted.size() / 2);
    }

    /** An inferred name of the application is left out, since it changes with what the address registers. */
    private static Map<String, Integer> byName(Listeners listeners) {
        return listeners.rows().stream()
                .collect(Collectors.toMap(
                        row -> (row.address() + "  " + row.declared()).strip(), row -> 1, Integer::sum));
    }

    /** Prints the listeners that are not well, and the counts. */
    void report(Terminal terminal, boolean named) {
        String prefix = named ? Entry.name(key) + ": " : "";
        if (reachesNobody()) {
            terminal.note(prefix
                    + (rule == null
                            ? "nobody listens, so no application has tried the text"
                            : "the release reaches no listener, so it has proved nothing"));
            return;
        }
        Listeners now = after.peekLast();
        if (now != null) {
            List<String> lines = new ArrayList<>();
            now.rows().stream()
                    .filter(row -> row.state().compareTo(ListenerState.RECEIVED) < 0)
                    .forEach(row -> lines.add(Stream.of(
                                    row.address(),
                                    row.application(),
                                    row.state().externalName(),
                                    row.reason())
                            .filter(cell -> !cell.isEmpty())
                            .collect(Collectors.joining("  "))));
            if (now.unreachable().isEmpty()) {
                lines.addAll(gone());
            }
            lines.stream().limit(LINES_MAX).forEach(line -> terminal.note(prefix + line));
            if (lines.size() > LINES_MAX) {
                terminal.note(prefix + "and others, which config listeners shows");
            }
            terminal.note(prefix + summary(now));
        }
        if (!obstacle().isEmpty()) {
            terminal.note(prefix + "timed out: " + obstacle());
        }
    }

    private static String summary(Listeners listeners) {
        return listeners.total() == 0
                ? "no listener"
                : listeners.counts().entrySet().stream()
                        .map(each -> each.getValue()
                                + (each.getKey() == ListenerState.RETRYING ? " probably " : " ")
                                + each.getKey().externalName())
                        .collect(Collectors.joining(", "));
    }

    /** Returns what the outcome does not prove. */
    Stream<String> limits() {
        return after.stream()
                .flatMap(each -> Stream.of(
                        each.rows().stream().anyMatch(Listeners.Row::polls)
                                ? "not seen: whether a client that uses long polls has failed, or has ended in the last 30 s"
                                : "",
                        needsObservation() ? Listeners.ONLY_RECEIVED : ""))
                .filter(line -> !line.isEmpty());
    }

    /** Returns the command that takes the text back; empty if the history has no version for that. */
    String wayBack() throws RemoteException, InterruptedException {
        String entry = Entry.name(key);
        String where = key.namespace().equals(ServiceKey.DEFAULT_NAMESPACE) ? "" : " -n " + key.namespace();
        if (rule != null) {
            return "registry config gray stop " + entry + " " + rule.name() + where;
        }
        // If this command has changed nothing, the latest change is to blame only for a rejection.
        boolean unchanged = before.get(0).isAbout(md5);
        if (unchanged && after.stream().noneMatch(Listeners::hasFailure)) {
            return "";
        }
        if (!unchanged && before.get(0).baseMd5().isEmpty()) {
            return "registry config delete " + entry + " --heal" + where;
        }
        // The version of a rollback's second write holds only the text of the first one.
        return EntryStore.retrying(() -> store.client().versions(store.client().place(key))).stream()
                .filter(version -> version.field("grayName").isEmpty())
                .filter(version -> !version.field("message").startsWith(Heal.message(2, "")))
                .findFirst()
                .filter(last -> !last.field("opType").startsWith("I"))
                .map(last -> "registry config rollback " + entry + " " + last.id() + where)
                .orElse("");
    }
}
