package io.registry.server.cli.transfer;

import io.registry.api.error.RegistryException;
import io.registry.server.cli.shell.Workers;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One walk over both sides, and what it found for each item. A pass that does not write is the plan of a dry run, and
 * the comparison at the end of a real one.
 *
 * <p><b>Threading</b>: thread-safe.
 *
 * <p><b>Errors</b>: a failed call affects only its item. An {@link IOException} means that a server is gone.
 */
final class Pass {

    private static final List<Duration> RETRY_PAUSES =
            List.of(Duration.ofMillis(200), Duration.ofMillis(800), Duration.ofSeconds(2));

    /** Progress is shown in tenths, but for no fewer items than this. */
    private static final int PROGRESS_MIN = 200;

    enum State {
        EQUAL,
        CREATED,
        REPLACED,
        /** The target had it from an earlier run, and the source has taken it back. */
        WITHDRAWN,
        /** The target lacks it, and this pass does not write. */
        TO_CREATE,
        /** It differs and may be replaced, but this pass does not write. */
        TO_REPLACE,
        TO_WITHDRAW,
        NOT_TAKEN,
        ONLY_AT_TARGET
    }

    record Outcome(State state, String reason) {
        boolean isCopied() {
            return state == State.CREATED || state == State.REPLACED;
        }
    }

    @FunctionalInterface
    interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final boolean writes;
    private final Options options;
    private final Marks marks;
    private final List<RemoteServer> servers;
    private final Workers workers;
    private final Consumer<String> out;
    private final SortedMap<Item, Outcome> outcomes = new ConcurrentSkipListMap<>();
    private final Set<String> notes = new ConcurrentSkipListSet<>();
    private final AtomicInteger successes = new AtomicInteger();
    private final Set<Item> withoutReleases = ConcurrentHashMap.newKeySet();
    private final @Nullable Pass copying;

    /** {@code copying} is the pass that this one checks, if any. */
    Pass(
            boolean writes,
            @Nullable Pass copying,
            Options options,
            Marks marks,
            List<RemoteServer> servers,
            Workers workers,
            Consumer<String> out) {
        this.writes = writes;
        this.copying = copying;
        this.options = options;
        this.marks = marks;
        this.servers = servers;
        this.workers = workers;
        this.out = out;
    }

    boolean writes() {
        return writes;
    }

    boolean overwrites() {
        return options.overwrite();
    }

    SortedMap<Item, Outcome> outcomes() {
        return outcomes;
    }

    Set<String> notes() {
        return notes;
    }

    boolean isMarked(Item item) {
        return !marks.of(item).isEmpty();
    }

    /** Returns whether the pass that this one checks has left the item equal on both sides. */
    boolean wasSettled(Item item) {
        Outcome outcome = copying == null ? null : copying.outcomes.get(item);
        return outcome != null && (outcome.isCopied() || outcome.state() == State.EQUAL);
    }

    /** Notes that the source has no gray release of an entry. */
    void foundNoReleases(Item entry) {
        withoutReleases.add(entry);
    }

    /** Returns whether the pass that this one checks has {@linkplain #foundNoReleases noted} that. */
    boolean hadNoReleases(Item entry) {
        return copying != null && copying.withoutReleases.contains(entry);
    }

    /** {@code present} is null if the target lacks the item. */
    boolean settle(Item item, Map<String, String> wanted, @Nullable Map<String, String> present, Step write)
            throws IOException, InterruptedException {
        return settle(item, wanted, present, () -> {}, write);
    }

    boolean settle(Item item, Map<String, String> wanted, @Nullable Map<String, String> present, Step check, Step write)
            throws IOException, InterruptedException {
        return settle(item, Values.of(wanted), Values.of(present), check, write);
    }

    /**
     * Compares an item of the source, and writes it if its {@link Change} is to be copied.
     *
     * @param check runs in place of the write in a dry run, and fails if the target would refuse that
     * @return whether the target has the item now, or would if this pass wrote
     */
    boolean settle(Item item, Values wanted, Values present, Step check, Step write)
            throws IOException, InterruptedException {
        Change change = marks.change(item, wanted, present);
        // The mark of an override allows its withdrawal, so an operator's own must not get one.
        boolean markedOnlyIfWritten = item.kind() == Item.Kind.DISABLED;
        if (change == Change.NONE) {
            outcomes.put(item, new Outcome(State.EQUAL, ""));
            if (writes && !markedOnlyIfWritten) {
                marks.set(item, wanted);
            }
            return true;
        }
        boolean absent = present.isAbsent();
        String reason = absent ? change.text : wanted.differences(present) + " (" + change.text + ")";
        if (!change.isCopied(item, options, present.isNewerThan(wanted))) {
            leave(
                    item,
                    absent
                            ? reason + "; --recreate brings it back"
                            : wanted.differences(present)
                                    + (options.overwrite()
                                            ? ", and the target changed it later"
                                            : "; --overwrite replaces it (" + change.text + ")"));
            return false;
        }
        if (!writes) {
            outcomes.put(item, new Outcome(absent ? State.TO_CREATE : State.TO_REPLACE, reason));
            return !options.dryRun() || passes(item, check);
        }
        outcomes.put(item, new Outcome(absent ? State.CREATED : State.REPLACED, reason));
        return attempt(item, () -> {
            write.run();
            marks.set(item, wanted);
            if (markedOnlyIfWritten) {
                marks.save();
            }
        });
    }

    private boolean passes(Item item, Step check) throws IOException, InterruptedException {
        try {
            return attempt(item, check);
        } catch (RegistryException e) {
            leave(item, "the target would refuse it: " + e.getMessage());
            return false;
        }
    }

    /** Has the target check a write, if it will. A plan needs no more than the right to read. */
    void askTarget(Step check) throws IOException, InterruptedException {
        try {
            check.run();
        } catch (RemoteException e) {
            if (!e.isDenial()) {
                throw e;
            }
            note("this user may not write all items of the plan, so the target has not checked those");
        }
    }

    /** Removes what an earlier run wrote. */
    void withdraw(Item item, String reason, Step remove) throws IOException, InterruptedException {
        outcomes.put(item, new Outcome(writes ? State.WITHDRAWN : State.TO_WITHDRAW, reason));
        if (writes && attempt(item, remove)) {
            marks.set(item, Values.ABSENT);
        }
    }

    /** Names an item that the source lacks. It stays, and does not affect the exit status. */
    void onlyAtTarget(Item item) {
        onlyAtTarget(item, (isMarked(item) ? Change.DELETED_AT_SOURCE : Change.ONLY_AT_TARGET).text);
    }

    void onlyAtTarget(Item item, String reason) {
        outcomes.put(item, new Outcome(State.ONLY_AT_TARGET, reason));
    }

    /** Forgets the marks of items that this pass has looked for on both sides in vain. */
    void forgetAbsent(Item.Kind kind, String prefix, Predicate<String> lookedFor) {
        if (writes) {
            marks.retain(kind, prefix, item -> outcomes.containsKey(item) || !lookedFor.test(item.name()));
        }
    }

    /** Records why an item is not taken. */
    void leave(Item item, String reason) {
        outcomes.put(item, new Outcome(State.NOT_TAKEN, reason));
    }

    /** Prints a line at once. */
    void announce(String line) {
        out.accept(line);
    }

    /** Adds a line to the report that does not affect the exit status. */
    void note(String text) {
        notes.add(text);
    }

    /** Runs a step, again if the server is busy, and returns whether it succeeded. A failure is the item's outcome. */
    boolean attempt(Item item, Step step) throws IOException, InterruptedException {
        int seen = successes.get();
        int retries = 0;
        while (true) {
            try {
                step.run();
                successes.incrementAndGet();
                return true;
            } catch (RemoteException e) {
                // A server that takes other items is not gone. It lets only a few large ones in at a time.
                int now = successes.get();
                if (e.status() == 503 && now != seen) {
                    retries = 0;
                }
                seen = now;
                if (!e.isTransient() || retries == RETRY_PAUSES.size()) {
                    checkServers(e);
                    leave(item, String.valueOf(e.getMessage()));
                    return false;
                }
                Workers.pause(RETRY_PAUSES.get(retries++));
            }
        }
    }

    /** Ends the run if all other items would fail too. The new exception passes any enclosing attempt. */
    private void checkServers(RemoteException failure) throws IOException, InterruptedException {
        if (failure.status() == 503) {
            throw new IOException(failure.getMessage(), failure);
        }
        if (failure.isOutage()) {
            try {
                for (RemoteServer server : servers) {
                    server.ping();
                }
            } catch (RemoteException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    /** Runs a task for many items at once, and shows the progress. */
    <T> void each(Item.Kind kind, Collection<T> items, int threads, Workers.Task<T> task)
            throws IOException, InterruptedException {
        // A concurrent queue counts its items anew for each call.
        int total = items.size();
        int step = Math.max(PROGRESS_MIN, total / 10);
        AtomicInteger count = new AtomicInteger();
        workers.each(items, threads, item -> {
            task.run(item);
            marks.saveFullBatches();
            int done = count.incrementAndGet();
            if (done % step == 0 || done == total) {
                out.accept((writes ? "copying " : "comparing ") + kind.many + ": " + done + " of " + total);
            }
        });
    }
}
