package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Terminal;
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
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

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

    /** Reads the listeners of texts of one namespace. All base texts share their calls. */
    private static void read(List<ListenerWatch> texts, boolean planned, BiConsumer<ListenerWatch, Listeners> taker)
            throws RemoteException, InterruptedException {
        Map<ConfigKey, Listeners> ofBase = texts.isEmpty()
                ? Map.of()
                : Listeners.of(texts.get(0).store, texts.get(0).key.namespace(), baseKeys(texts), false);
        for (ListenerWatch text : texts) {
            GrayRule rule = text.rule;
            taker.accept(
                    text,
                    rule == null
                            ? Objects.requireNonNull(ofBase.get(text.key))
                            : EntryStore.retrying(() -> planned
                                    ? Listeners.planned(text.store, text.key, rule)
                                    : Listeners.of(text.store, text.key, rule.name())));
        }
    }

    private static List<ConfigKey> baseKeys(List<ListenerWatch> texts) {
        return texts.stream()
                .filter(text -> text.rule == null)
                .map(text -> text.key)
                .toList();
    }

    static void readBefore(List<ListenerWatch> texts) throws RemoteException, InterruptedException {
        read(texts, true, (text, listeners) -> text.before.add(listeners));
    }

    boolean mayHaveListeners() {
        return before.stream()
                .anyMatch(each -> each.total() + each.diverted() > 0
                        || !each.unreachable().isEmpty());
    }

    /** Learns the MD5s of what was written. That of an encrypted text is the server's choice. */
    static void written(List<ListenerWatch> texts) throws CommandFailure, RemoteException, InterruptedException {
        // The next read of the listeners fails for an entry that is no longer readable.
        Map<ConfigKey, Entry> base =
                texts.isEmpty() ? Map.of() : texts.get(0).store.read(baseKeys(texts), denied -> {});
        for (ListenerWatch text : texts) {
            Entry stored = text.rule == null ? base.get(text.key) : text.store.read(text.key, text.rule.name());
            if (!text.isOurs.test(stored)) {
                throw new CommandFailure(
                        Entry.name(text.key) + ": somebody else has changed it since, so nothing is awaited");
            }
            text.md5 = stored == null ? "" : stored.md5();
        }
    }

    static void readAfter(List<ListenerWatch> texts) throws RemoteException, InterruptedException {
        try {
            read(texts, false, ListenerWatch::addAfter);
        } catch (RemoteException e) {
            if (!e.isTransient()) {
                throw e;
            }
            texts.forEach(text -> text.unread = CommandFailure.ofCall(e));
        }
    }

    private void addAfter(Listeners now) {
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

    /** Returns how many listeners a gray release keeps from the text. Going back would not help them. */
    int unreached() {
        return after.isEmpty() ? 0 : after.getLast().unreached();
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
        if (unreached() > 0) {
            terminal.note(prefix + "listeners that get an older gray release instead: " + unreached());
        }
        if (reachesNobody()) {
            boolean diverted = after.stream().anyMatch(each -> each.diverted() > 0);
            terminal.note(prefix
                    + (rule != null
                            ? "the release reaches no listener, so it has proved nothing"
                            : (diverted ? "all listeners get a gray release" : "nobody listens")
                                    + ", so no application has tried the text"));
            return;
        }
        Listeners now = after.peekLast();
        if (now != null) {
            List<String> lines = new ArrayList<>();
            unwell(now)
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

    /** Adds what {@link #report} prints. */
    void describe(ObjectNode json) {
        json.put("groupName", key.group()).put("dataId", key.dataId());
        if (rule != null) {
            json.put("grayName", rule.name());
        }
        ObjectNode states =
                json.put("unreached", unreached()).put("obstacle", obstacle()).putObject("states");
        ArrayNode unwell = json.putArray("listeners");
        Listeners now = after.peekLast();
        if (now != null) {
            now.counts().forEach((state, count) -> states.put(state.externalName(), count));
            unwell(now)
                    .forEach(row -> unwell.addObject()
                            .put("ip", row.address())
                            .put("application", row.application())
                            .put("state", row.state().externalName())
                            .put("reason", row.reason()));
        }
    }

    private static Stream<Listeners.Row> unwell(Listeners listeners) {
        return listeners.rows().stream().filter(row -> row.state().compareTo(ListenerState.RECEIVED) < 0);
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

    /** Returns whether the command has changed the text. */
    boolean isChanged() {
        return !before.get(0).isAbout(md5);
    }

    /**
     * Returns the words of the command that takes the text back; none if the history has no version for that.
     *
     * @param ofMany whether the command is about many entries, so that a pipeline's second run advises what its first did
     */
    List<String> wayBack(boolean ofMany) throws RemoteException, InterruptedException {
        String entry = Entry.name(key);
        if (rule != null) {
            return List.of("config", "gray", "stop", entry, rule.name());
        }
        // If this command has changed nothing, the latest change is to blame only for a rejection.
        if (!isChanged() && after.stream().noneMatch(Listeners::hasFailure)) {
            return List.of();
        }
        Optional<Entry> last = store.latestChange(key);
        // The update of one entry is a change set too, but a rollback names that entry.
        // Undoing its creation deletes it.
        String changeSet = last.filter(
                        version -> version.json().path("changeSetEntries").asInt(0) > 1
                                || (version.isCreation()
                                        ? ofMany || isChanged()
                                        : !version.field("opType").startsWith("U")))
                .map(version -> version.field("changeSetId"))
                .orElse("");
        if (!changeSet.isEmpty()) {
            return List.of("config", "undo", changeSet);
        }
        if (isChanged() && before.get(0).baseMd5().isEmpty()) {
            return List.of("config", "delete", entry, "--heal");
        }
        return last.filter(version -> !version.isCreation())
                .map(version -> List.of("config", "rollback", entry, Long.toString(version.id())))
                .orElse(List.of());
    }
}
