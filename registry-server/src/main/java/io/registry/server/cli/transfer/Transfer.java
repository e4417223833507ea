package io.registry.server.cli.transfer;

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
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Copies from a source to a target. The source is only read. Nacos as the target can take namespaces and entries only.
 *
 * <p><b>Errors</b>: an {@link IOException} means that a server is gone. What was copied until then stays.
 */
public final class Transfer implements AutoCloseable {

    private final RemoteServer source;
    private final RemoteServer target;
    private final Options options;
    private final Consumer<String> out;
    private final Workers workers = new Workers();
    private final Marks marks;
    private final Namespaces namespaces;
    private final Entries entries;

    /** Sends each line of output to {@code out}, from several threads. */
    public Transfer(RemoteServer source, RemoteServer target, Options options, Consumer<String> out) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.out = out;
        this.marks = new Marks(source, target, options);
        this.namespaces = new Namespaces(source, target, options, marks);
        this.entries = new Entries(new ConfigClient(source), new ConfigClient(target), options, marks);
    }

    /** Copies, compares and prints the report. Returns whether the target has every item. */
    public boolean run() throws IOException, InterruptedException {
        marks.load();
        marks.refill(!options.imports() && targetWasEmptied());
        Pass copying;
        try {
            copying = options.dryRun() ? null : walk(true);
        } catch (IOException e) {
            marks.save();
            throw e;
        }
        Pass comparison = walk(false);
        marks.refill(false);
        marks.notes().forEach(comparison::note);
        boolean withNacos = source.product() != target.product();
        return new Report(copying, comparison, options, withNacos).print(out);
    }

    /** Returns whether the target had entries in an earlier run, and now has none in any namespace. */
    private boolean targetWasEmptied() throws InterruptedException {
        Set<String> ids = new TreeSet<>();
        marks.items(Item.Kind.ENTRY, "").forEach(item -> ids.add(item.name().split("/", 2)[0]));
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
            if (!entries.target().list(id).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private Pass pass(boolean writes) {
        return new Pass(writes, options, marks, List.of(source, target), workers, out);
    }

    private Pass walk(boolean writes) throws IOException, InterruptedException {
        Pass pass = pass(writes);
        Set<Options.Part> parts = options.parts();
        Set<String> ids = parts.equals(Set.of(Options.Part.USERS)) ? Set.of() : namespaces.settle(pass);
        if (parts.contains(Options.Part.ENTRIES)) {
            entries.settle(pass, ids);
            marks.save();
        }
        if (parts.contains(Options.Part.SERVICES)) {
            new Services(new Catalog(source), new Catalog(target), pass).settle(ids);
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
        Follower follower = new Follower(namespaces, entries, () -> pass(true), log);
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
