package io.registry.server.cli.transfer;

import io.registry.server.cli.shell.Workers;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.NacosOwn;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer.Product;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies configuration entries. It holds their names, but the texts of only those that it works on.
 *
 * @param seen by namespace, the entries that this command has seen at the source; it deletes no others at the target
 */
record Entries(
        Inventory inventory, ConfigClient target, Options options, Marks marks, Map<String, Set<ConfigKey>> seen) {

    static final String NOT_RETURNED = "the source lists it, but does not return it";

    private static final String AI_COPIED =
            "the source has MCP servers, agents, prompts or skills of Nacos's AI registry;"
                    + " their entries are copied, but this server does not serve them, so their clients cannot move";

    private static final String AI_LEFT = "left out: the entries of Nacos's AI registry, which only Nacos may write";

    private static final String BOOKKEEPING_LEFT = "left out: Nacos's own bookkeeping, in the group " + NacosOwn.GROUP;

    private static final String SCHEMAS_HIDDEN = "this version of Nacos does not show the schema of an entry, and"
            + " erases it when the entry is replaced; publish any schema there again";

    private static final int SHARP_DROP_MIN = 3;

    Entries(Inventory inventory, ConfigClient target, Options options, Marks marks) {
        this(inventory, target, options, marks, new ConcurrentHashMap<>());
    }

    /** For what only a running source has. */
    ConfigClient source() {
        return new ConfigClient(Objects.requireNonNull(inventory.server()));
    }

    /** Returns whether both sides have change sets, so that a round can keep them whole. */
    boolean keepsSetsWhole() {
        return inventory.product() == Product.REGISTRY && !target.isNacos();
    }

    /** Returns why an entry is neither copied nor compared, on whichever side it is; otherwise the empty text. */
    private String whyLeftOut(Listed row) {
        if (inventory.product() != Product.NACOS_3 && target.server().product() != Product.NACOS_3) {
            return "";
        }
        return NacosOwn.isBookkeeping(row.key()) ? BOOKKEEPING_LEFT : row.isAi() && !options.imports() ? AI_LEFT : "";
    }

    /** Returns a side's entries without those that are left out. */
    Map<ConfigKey, Listed> index(ConfigClient side, String namespace) throws RemoteException, InterruptedException {
        Map<ConfigKey, Listed> index = side.index(namespace);
        index.values().removeIf(row -> !whyLeftOut(row).isEmpty());
        return index;
    }

    /** Returns whether a side has no entry but those that Nacos makes again after it has lost its data. */
    boolean isEmpty(ConfigClient side, String namespace) throws RemoteException, InterruptedException {
        return index(side, namespace).values().stream().allMatch(Listed::isAi);
    }

    private record Pair(Listed theirs, @Nullable Listed ours) {}

    void settle(Pass pass, Set<String> namespaces) throws IOException, InterruptedException {
        if (target.server().dialect().hidesSchemas() && (options.overwrite() || options.follow())) {
            pass.note(SCHEMAS_HIDDEN);
        }
        List<Pair> pairs = new ArrayList<>();
        Map<String, Releases> releases = new TreeMap<>();
        for (String namespace : namespaces) {
            if (pass.attempt(
                            new Item(Item.Kind.LIST, "entries in " + namespace),
                            () -> pairs.addAll(pairs(pass, namespace)))
                    && inventory.server() != null) {
                pass.attempt(
                        new Item(Item.Kind.LIST, "gray releases in " + namespace),
                        () -> releases.put(namespace, new Releases(this, namespace)));
            }
        }
        AtomicInteger planned = new AtomicInteger();
        pass.each(Item.Kind.ENTRY, pairs, Workers.THREADS, pair -> {
            ConfigKey key = pair.theirs().key();
            Item item = EntryCopy.item(key);
            pass.attempt(item, () -> settle(pass, item, pair, planned));
            Releases ofNamespace = releases.get(key.namespace());
            if (ofNamespace != null) {
                ofNamespace.settle(pass, pair.theirs(), pair.ours() == null ? target.place(key) : pair.ours());
            }
        });
        Set<ConfigKey> listed = pairs.stream().map(pair -> pair.theirs().key()).collect(Collectors.toSet());
        for (Releases ofNamespace : releases.values()) {
            for (ConfigKey key : ofNamespace.keys()) {
                if (!listed.contains(key)) {
                    ofNamespace.settle(pass, source().place(key), target.place(key));
                }
            }
        }
    }

    private List<Pair> pairs(Pass pass, String namespace) throws RemoteException, InterruptedException {
        List<Listed> theirs = inventory.entries(namespace);
        Map<ConfigKey, Listed> ours = index(target, namespace);
        Map<ConfigKey, Pair> pairs = new HashMap<>();
        for (Listed row : theirs) {
            String leftOut = whyLeftOut(row);
            if (!leftOut.isEmpty()) {
                pass.note(leftOut);
            } else if (pairs.putIfAbsent(row.key(), new Pair(row, ours.get(row.key()))) != null) {
                pass.leave(
                        new Item(Item.Kind.ENTRY, EntryCopy.item(row.key()).name() + " of the tenant public"),
                        "the default namespace has one of the same name, and here the two are one namespace");
            }
        }
        ours.keySet().stream()
                .filter(key -> !pairs.containsKey(key))
                .forEach(key -> pass.onlyAtTarget(EntryCopy.item(key)));
        seenIn(namespace).addAll(pairs.keySet());
        if (pass.writes()) {
            forgetAbsent(namespace, pairs.keySet(), ours.keySet());
        }
        return List.copyOf(pairs.values());
    }

    Set<ConfigKey> seenIn(String namespace) {
        return seen.computeIfAbsent(namespace, any -> new HashSet<>());
    }

    /**
     * Returns whether so many of a namespace's entries are gone that the source may have lost its data. Those of the AI
     * registry do not count, since a new Nacos can come with many.
     */
    static boolean isSharpDrop(Collection<ConfigKey> before, Set<ConfigKey> now) {
        List<ConfigKey> counted =
                before.stream().filter(key -> !NacosOwn.isAi(key, List.of())).toList();
        long lost = counted.stream().filter(key -> !now.contains(key)).count();
        return now.isEmpty()
                || lost > 0 && lost == counted.size()
                || lost >= SHARP_DROP_MIN && 2 * lost > counted.size();
    }

    /** Forgets the marks of entries that neither side has, unless the source may yet get its data back. */
    void forgetAbsent(String namespace, Set<ConfigKey> theirs, Set<ConfigKey> ours) {
        List<ConfigKey> copies = ours.stream()
                .filter(key -> !marks.of(EntryCopy.item(key)).isEmpty())
                .toList();
        if (!isSharpDrop(copies, theirs)) {
            Set<Item> existing = Stream.concat(theirs.stream(), ours.stream())
                    .map(EntryCopy::item)
                    .collect(Collectors.toSet());
            marks.retain(Item.Kind.ENTRY, namespace + "/", existing::contains);
        }
    }

    /**
     * Compares the target with what this run has read at the source, if the source's list still shows that. Each call costs
     * Nacos several queries of its database.
     */
    private boolean isAsCopied(Pass pass, Item item, Pair pair) throws IOException, InterruptedException {
        Listed ours = pair.ours();
        String copied = marks.of(item);
        if (ours == null || !pass.wasSettled(item) || !copied.startsWith(EntryCopy.outline(pair.theirs()))) {
            return false;
        }
        Values present = EntryCopy.values(EntryCopy.read(target, ours));
        return present.fingerprint().equals(copied) && pass.settle(item, present, present, () -> {}, () -> {});
    }

    /** {@code planned} counts the entries that a dry run would create. */
    private void settle(Pass pass, Item item, Pair pair, AtomicInteger planned)
            throws IOException, InterruptedException {
        ConfigKey key = pair.theirs().key();
        if (inventory.product() != Product.REGISTRY && isAsCopied(pass, item, pair)) {
            return;
        }
        EntryCopy wanted = inventory.entry(pair.theirs());
        if (wanted == null) {
            pass.leave(item, NOT_RETURNED);
            return;
        }
        Listed place = pair.ours() == null ? target.place(key) : pair.ours();
        EntryCopy present = pair.ours() == null ? null : EntryCopy.read(target, place);
        Pass.Step check = () -> pass.askTarget(() -> {
            int added = present == null ? 1 : 0;
            try {
                target.check(place, wanted.fields(), added * planned.addAndGet(added));
            } catch (RemoteException e) {
                planned.addAndGet(-added);
                throw e;
            }
        });
        if (pair.theirs().isAi() && options.imports()) {
            pass.note(AI_COPIED);
        }
        if (!wanted.extras().isEmpty()) {
            pass.note(item + " is copied without its "
                    + String.join(" and ", wanted.extras().keySet()) + ", which only Nacos keeps");
        }
        pass.settle(item, EntryCopy.values(wanted), EntryCopy.values(present), check, () -> {
            if (options.history() && present == null) {
                new History(source(), target).create(pass, pair.theirs(), wanted);
            } else {
                wanted.write(target, place, present);
            }
        });
        if (options.history() && present != null && (pass.writes() || options.dryRun())) {
            pass.note("entries that the target had already keep the history that they have there");
        }
    }
}
