package io.registry.server.cli.transfer;

import io.registry.server.cli.transfer.EntryApi.Entry;
import io.registry.server.cli.transfer.EntryApi.Listed;
import io.registry.server.core.persistent.ConfigKey;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Copies configuration entries. It holds their names, but the texts of only those that it works on.
 *
 * @param agreed the mark that each entry had when it was last equal on both sides
 */
record Entries(EntryApi source, EntryApi target, Options options, Map<ConfigKey, String> agreed) {

    static final String NOT_RETURNED = "the source lists it, but does not return it";

    /** How many of a namespace's entries that only the target has are named. */
    private static final int NAMED_MAX = 20;

    Entries(EntryApi source, EntryApi target, Options options) {
        this(source, target, options, new ConcurrentHashMap<>());
    }

    private record Pair(Listed theirs, @Nullable Listed ours) {}

    void settle(Pass pass, Set<String> namespaces) throws IOException, InterruptedException {
        List<Pair> pairs = new ArrayList<>();
        for (String namespace : namespaces) {
            pass.attempt(
                    new Item(Item.Kind.LIST, "entries in " + namespace), () -> pairs.addAll(pairs(pass, namespace)));
        }
        pass.each(Item.Kind.ENTRY, pairs, Workers.THREADS, pair -> {
            Item item = EntryApi.item(pair.theirs().key());
            pass.attempt(item, () -> settle(pass, item, pair));
            if (!pass.writes()) {
                reportBeta(pass, new Item(Item.Kind.BETA, item.name()), pair.theirs());
            }
        });
    }

    private List<Pair> pairs(Pass pass, String namespace) throws RemoteException, InterruptedException {
        List<Listed> theirs = source.list(namespace);
        Map<ConfigKey, Listed> ours = target.index(namespace);
        Map<ConfigKey, Pair> pairs = new HashMap<>();
        for (Listed row : theirs) {
            if (pairs.putIfAbsent(row.key(), new Pair(row, ours.get(row.key()))) != null) {
                pass.leave(
                        new Item(Item.Kind.ENTRY, EntryApi.item(row.key()).name() + " of the tenant public"),
                        "the default namespace has one of the same name, and here the two are one namespace");
            }
        }
        List<String> others = ours.keySet().stream()
                .filter(key -> !pairs.containsKey(key))
                .sorted()
                .map(key -> key.group() + "/" + key.dataId())
                .toList();
        if (!others.isEmpty() && !pass.writes()) {
            pass.note("entries in " + namespace + " that only the target has, and keeps: "
                    + String.join(", ", others.subList(0, Math.min(NAMED_MAX, others.size())))
                    + (others.size() > NAMED_MAX ? " and " + (others.size() - NAMED_MAX) + " more" : ""));
        }
        return List.copyOf(pairs.values());
    }

    private void settle(Pass pass, Item item, Pair pair) throws IOException, InterruptedException {
        ConfigKey key = pair.theirs().key();
        Entry wanted = source.read(pair.theirs());
        if (wanted == null) {
            pass.leave(item, NOT_RETURNED);
            return;
        }
        Listed place = pair.ours() == null ? target.place(key) : pair.ours();
        Entry present = pair.ours() == null ? null : target.read(place);
        boolean equal = present != null && present.fields().equals(wanted.fields());
        if (present != null && !equal && keepsNewer(wanted, present)) {
            pass.leave(item, Pass.differences(wanted.fields(), present.fields()) + ", and the target changed it later");
            return;
        }
        boolean has = pass.settle(item, wanted.fields(), present == null ? null : present.fields(), () -> {
            if (options.history() && present == null) {
                new History(source, target).create(pass, pair.theirs(), wanted);
            } else {
                target.write(place, wanted, present);
            }
        });
        if (options.history() && present != null && (pass.writes() || options.dryRun())) {
            pass.note("entries that the target had already keep the history that they have there");
        }
        if (equal || has && pass.writes()) {
            agreed.put(key, wanted.mark());
        }
    }

    boolean keepsNewer(Entry wanted, Entry present) {
        return options.keepNewer() && present.modifiedMillis() > wanted.modifiedMillis();
    }

    private void reportBeta(Pass pass, Item beta, Listed entry) throws IOException, InterruptedException {
        pass.attempt(beta, () -> {
            if (source.hasBeta(entry)) {
                pass.leave(beta, "here all clients get the plain text; publish or stop the beta at the source");
            }
        });
    }
}
