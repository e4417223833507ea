package io.registry.server.cli.transfer;

import io.registry.server.core.persistent.ImportMark;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * The {@link ImportMark}s of this project's server, written in batches. A mark is set after its item is
 * written; one that an interruption loses is set by the next run, which finds the item equal. Where the server cannot
 * keep them, they last as long as the command.
 *
 * <p>If data was imported without marks, equal items get them, except overrides, which must be removed by hand. What
 * was deleted before that is copied again.
 *
 * <p><b>Threading</b>: thread-safe, if one thread at a time works on an item.
 */
final class Marks {

    private static final String PATH = "v3/admin/core/import/marks";

    private final RemoteServer own;
    private final String remote;
    private final Options options;
    private final SortedMap<String, ImportMark> marks = new ConcurrentSkipListMap<>();
    private final Map<String, ImportMark> unsaved = new ConcurrentSkipListMap<>();
    private final Lock saving = new ReentrantLock();
    private volatile boolean loaded;
    private volatile boolean refilling;
    private volatile boolean vanished;
    private volatile String failure = "";

    Marks(RemoteServer own, String remote, Options options) {
        this.own = own;
        this.remote = remote;
        this.options = options;
    }

    /** Goes on without marks only if the user is not the administrator. */
    void load() throws RemoteException, InterruptedException {
        // A lagging member's mark would replace a newer one. Only a run that writes here must have a majority anyway.
        boolean consistent = options.imports() && !options.dryRun();
        try {
            List<ImportMark> stored = own.list(
                    Call.get(PATH).with("consistent", consistent),
                    row -> new ImportMark(
                            Json.text(row, "item"), Json.text(row, "remote"), Json.text(row, "fingerprint")),
                    ImportMark::item);
            if (consistent && stored.isEmpty() && !unsaved.keySet().containsAll(marks.keySet())) {
                vanished = true;
            }
            stored.stream()
                    .filter(mark -> !unsaved.containsKey(mark.item()))
                    .forEach(mark -> marks.merge(mark.item(), mark, (known, read) -> applies(read) ? read : known));
            loaded = true;
        } catch (RemoteException e) {
            if (!e.isDenial()) {
                throw e;
            }
            failure = "only the administrator may use them";
        }
    }

    /** Adds the marks that other runs have stored meanwhile. */
    void reload() throws RemoteException, InterruptedException {
        if (loaded) {
            load();
        }
    }

    /** Returns the fingerprint that an item last had on both of these sides, or an empty one. */
    String of(Item item) {
        ImportMark mark = marks.get(item.toString());
        return mark != null && applies(mark) ? mark.fingerprint() : "";
    }

    private boolean applies(ImportMark mark) {
        return mark.remote().equals(remote) || options.knownAs().contains(mark.remote());
    }

    /** Sets whether what the target lacks counts as lost, and not as deleted. */
    void refill(boolean lost) {
        refilling = lost;
    }

    /** The mark of another registry says nothing about this one's changes, but still shows a deletion here. */
    Change change(Item item, Values source, Values target) {
        Change change = Change.of(of(item), source.fingerprint(), target.fingerprint());
        if (refilling && target.isAbsent() && !source.isAbsent()) {
            return Change.NEW;
        }
        return change == Change.NEW && options.imports() && marks.containsKey(item.toString())
                ? Change.DELETED_AT_TARGET
                : change;
    }

    /** Notes that both sides have these values, or that both lack the item. */
    void set(Item item, Values values) {
        if (!of(item).equals(values.fingerprint())) {
            ImportMark mark = new ImportMark(item.toString(), remote, values.fingerprint());
            marks.compute(mark.item(), (same, before) -> values.isAbsent() ? null : mark);
            unsaved.put(mark.item(), mark);
        }
    }

    /** Among the items whose names have a prefix, forgets those that neither side has. They are new if they return. */
    void retain(Item.Kind kind, String prefix, Predicate<Item> exists) {
        items(kind, prefix).stream().filter(exists.negate()).forEach(item -> set(item, Values.ABSENT));
    }

    /** Returns the items whose names have a prefix, and whose marks apply to these sides. */
    List<Item> items(Item.Kind kind, String prefix) {
        String first = new Item(kind, prefix).toString();
        return marks.subMap(first, first + Character.MAX_VALUE).values().stream()
                .filter(this::applies)
                .map(mark -> new Item(kind, prefix + mark.item().substring(first.length())))
                .toList();
    }

    /** A failure stops no copying: {@link #notes} reports it, and the next call tries again. */
    void save() throws InterruptedException {
        saving.lockInterruptibly();
        try {
            send(1);
        } finally {
            saving.unlock();
        }
    }

    /** Bounds what a killed run loses. It waits neither for another thread, nor again for a server that has failed. */
    void saveFullBatches() throws InterruptedException {
        if (failure.isEmpty() && saving.tryLock()) {
            try {
                send(ImportMark.BATCH_MAX);
            } finally {
                saving.unlock();
            }
        }
    }

    private void send(int batchMin) throws InterruptedException {
        try {
            while (loaded && unsaved.size() >= batchMin) {
                List<ImportMark> batch =
                        unsaved.values().stream().limit(ImportMark.BATCH_MAX).toList();
                own.call(Call.of("PUT", PATH).withJson(Map.of("marks", batch)));
                batch.forEach(mark -> unsaved.remove(mark.item(), mark));
                failure = "";
            }
        } catch (RemoteException e) {
            failure = String.valueOf(e.getMessage());
        }
    }

    /** Returns what the marks cannot do now. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!failure.isEmpty()) {
            notes.add(
                    "marks are not stored, so a repeated run cannot tell which side changed an item, and brings back deleted ones: "
                            + failure);
        }
        // Copying by itself would replace edits of which applications may have the last copy, and hinder a restore.
        if (vanished) {
            notes.add("the target has lost its marks, and perhaps its data; what it lacks is not copied again"
                    + " until you restore it, or start this command anew");
        }
        marks.values().stream()
                .filter(mark -> !applies(mark))
                .map(ImportMark::remote)
                .distinct()
                .forEach(other -> notes.add("some marks are those of " + other + "; if that is the same registry as "
                        + remote + ", add --known-as=" + other));
        return notes;
    }
}
