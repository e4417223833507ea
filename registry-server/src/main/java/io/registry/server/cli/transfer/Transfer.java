package io.registry.server.cli.transfer;

import io.registry.server.cli.dump.Dump;
import io.registry.server.cli.shell.Workers;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.Catalog.Namespace;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies from a source to a target. The source is only read. Nacos as the target can take namespaces and entries only.
 *
 * <p><b>Errors</b>: an {@link IOException} means that a server is gone. What was copied until then stays.
 */
public final class Transfer implements AutoCloseable {

    private final Inventory source;
    private final RemoteServer target;
    private final Options options;
    private final Consumer<String> out;
    private final Workers workers = new Workers();
    private final Marks marks;
    private final Namespaces namespaces;
    private final Entries entries;

    /** Sends each line of output to {@code out}, from several threads. */
    public Transfer(RemoteServer source, RemoteServer target, Options options, Consumer<String> out) {
        this(new ServerInventory(source), target, options, out);
    }

    /** Imports from a dump. The options must ask for neither services nor history, and it cannot be followed. */
    public Transfer(Dump dump, String fileName, RemoteServer target, Options options, Consumer<String> out) {
        this(new DumpInventory(dump, fileName), target, options, out);
    }

    private Transfer(Inventory source, RemoteServer target, Options options, Consumer<String> out) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.out = out;
        this.marks = options.imports()
                ? new Marks(target, source.address(), options)
                : new Marks(Objects.requireNonNull(source.server()), target.address(), options);
        this.namespaces = new Namespaces(source, new ServerInventory(target), options, marks);
        this.entries = new Entries(source, new ConfigClient(target), options, marks);
    }

    /** Copies, compares and prints the report. Returns whether the target has every item. */
    public boolean run() throws IOException, InterruptedException {
        marks.load();
        marks.refill(!options.imports() && targetWasEmptied());
        // The walk copies entry by entry, so a follower that starts again first catches up with a round.
        if (options.follow() && entries.keepsSetsWhole() && !options.history() && hasCopiedBefore()) {
            new Follower(namespaces, entries, () -> pass(true, null), out).round();
        }
        Pass copying;
        try {
            copying = options.dryRun() ? null : walk(pass(true, null));
        } catch (IOException e) {
            marks.save();
            throw e;
        }
        Pass comparison = walk(pass(false, copying));
        marks.refill(false);
        marks.notes().forEach(comparison::note);
        source.notes(options).forEach(comparison::note);
        // A dump's notes name all its gray releases.
        boolean withNacos = source.server() != null && source.product() != target.product();
        return new Report(copying, comparison, options, withNacos).print(out);
    }

    private boolean hasCopiedBefore() {
        return namespacesWithMarks().stream()
                .anyMatch(id ->
                        options.namespaces().isEmpty() || options.namespaces().contains(id));
    }

    private Set<String> namespacesWithMarks() {
        Set<String> ids = new TreeSet<>();
        marks.items(Item.Kind.ENTRY, "").forEach(item -> ids.add(item.name().split("/", 2)[0]));
        return ids;
    }

    /** Returns whether the target had entries in an earlier run, and now has none in any namespace. */
    private boolean targetWasEmptied() throws InterruptedException {
        Set<String> ids = namespacesWithMarks();
        try {
            return !ids.isEmpty()
                    && hasNoEntries(ids)
                    && hasNoEntries(new Catalog(target)
                            .namespaces().stream().map(Namespace::id).toList());
        } catch (RemoteException e) {
            out.accept("note: cannot tell whether the target has lost its data: " + e.getMessage());
            return false;
        }
    }

    private boolean hasNoEntries(Collection<String> ids) throws RemoteException, InterruptedException {
        for (String id : ids) {
            if (!entries.isEmpty(entries.target(), id)) {
                return false;
            }
        }
        return true;
    }

    private Pass pass(boolean writes, @Nullable Pass copying) {
        List<RemoteServer> servers = Stream.concat(Stream.ofNullable(source.server()), Stream.of(target))
                .toList();
        return new Pass(writes, copying, options, marks, servers, workers, out);
    }

    private Pass walk(Pass pass) throws IOException, InterruptedException {
        Set<Options.Part> parts = options.parts();
        Set<String> ids = parts.equals(Set.of(Options.Part.USERS)) ? Set.of() : namespaces.settle(pass);
        if (parts.contains(Options.Part.ENTRIES)) {
            entries.settle(pass, ids);
            marks.save();
        }
        if (parts.contains(Options.Part.SERVICES)) {
            new Services(new Catalog(Objects.requireNonNull(source.server())), new Catalog(target), pass).settle(ids);
            marks.save();
        }
        if (parts.contains(Options.Part.USERS)) {
            new Users(source, target, pass).settle();
            marks.save();
        }
        return pass;
    }

    /** After {@link #run}, copies changes of entries until the thread is interrupted. It outlasts any outage. */
    public void follow(Duration interval, Consumer<String> log) throws InterruptedException {
        Follower follower = new Follower(namespaces, entries, () -> pass(true, null), log);
        while (true) {
            follower.round();
            Workers.pause(interval);
        }
    }

    @Override
    public void close() {
        workers.close();
    }
}
