package io.registry.server.cli.transfer;

import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
        COPIED,
        /** The target lacks it, and this pass does not write. */
        TO_CREATE,
        /** It differs and may be replaced, but this pass does not write. */
        TO_REPLACE,
        NOT_TAKEN
    }

    record Outcome(State state, String reason) {}

    @FunctionalInterface
    interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final boolean writes;
    private final boolean overwrite;
    private final List<RemoteServer> servers;
    private final Workers workers;
    private final Consumer<String> out;
    private final SortedMap<Item, Outcome> outcomes = new ConcurrentSkipListMap<>();
    private final Set<String> notes = new ConcurrentSkipListSet<>();

    Pass(boolean writes, boolean overwrite, List<RemoteServer> servers, Workers workers, Consumer<String> out) {
        this.writes = writes;
        this.overwrite = overwrite;
        this.servers = servers;
        this.workers = workers;
        this.out = out;
    }

    boolean writes() {
        return writes;
    }

    boolean overwrites() {
        return overwrite;
    }

    SortedMap<Item, Outcome> outcomes() {
        return outcomes;
    }

    Set<String> notes() {
        return notes;
    }

    /**
     * Compares an item, and writes it if it is missing or may be replaced. The fields are the parameters of that write;
     * only their names are ever shown.
     *
     * @param present null if the target lacks it
     * @return whether the target has the item now, or would if this pass wrote
     */
    boolean settle(Item item, Map<String, String> wanted, @Nullable Map<String, String> present, Step write)
            throws IOException, InterruptedException {
        if (wanted.equals(present)) {
            outcomes.put(item, new Outcome(State.EQUAL, ""));
            return true;
        }
        if (present != null && !overwrite) {
            leave(item, differences(wanted, present) + "; --overwrite replaces it");
            return false;
        }
        if (!writes) {
            outcomes.put(
                    item,
                    present == null
                            ? new Outcome(State.TO_CREATE, "missing at the target")
                            : new Outcome(State.TO_REPLACE, differences(wanted, present)));
            return true;
        }
        outcomes.put(item, new Outcome(State.COPIED, ""));
        return attempt(item, write);
    }

    static String differences(Map<String, String> wanted, Map<String, String> present) {
        return Stream.concat(wanted.keySet().stream(), present.keySet().stream())
                .filter(field -> !Objects.equals(wanted.get(field), present.get(field)))
                .distinct()
                .sorted()
                .collect(Collectors.joining(", ", "differs in ", ""));
    }

    /** Records why an item is not taken. */
    void leave(Item item, String reason) {
        outcomes.put(item, new Outcome(State.NOT_TAKEN, reason));
    }

    /** Adds a line to the report that does not affect the exit status. */
    void note(String text) {
        notes.add(text);
    }

    /** Runs a step, again if the server is busy, and returns whether it succeeded. A failure is the item's outcome. */
    boolean attempt(Item item, Step step) throws IOException, InterruptedException {
        for (int retries = 0; ; retries++) {
            try {
                step.run();
                return true;
            } catch (RemoteException e) {
                if (!e.isTransient() || retries == RETRY_PAUSES.size()) {
                    checkServers(e);
                    leave(item, String.valueOf(e.getMessage()));
                    return false;
                }
                Workers.pause(RETRY_PAUSES.get(retries));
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
            int done = count.incrementAndGet();
            if (done % step == 0 || done == total) {
                out.accept((writes ? "copying " : "comparing ") + kind.many + ": " + done + " of " + total);
            }
        });
    }
}
