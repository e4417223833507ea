package io.registry.server.cli.transfer;

import io.registry.server.cli.transfer.EntryApi.Entry;
import io.registry.server.cli.transfer.EntryApi.Listed;
import io.registry.server.core.persistent.ConfigKey;
import io.registry.server.remote.RemoteException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the changes of the source's entries, and says once what it does about each. It tells which side has changed an
 * entry by the mark that it had when both were last equal.
 *
 * <p><b>Threading</b>: one thread.
 */
final class Follower {

    private final Namespaces namespaces;
    private final Entries entries;
    private final Options options;
    private final Consumer<String> log;

    /** The marks of both sides when an entry that still differs was last dealt with. */
    private final Map<ConfigKey, String> handled = new HashMap<>();

    /** The last failure of whatever is failing, so that a repetition is not shown. */
    private final Map<String, String> failures = new HashMap<>();

    Follower(Namespaces namespaces, Entries entries, Options options, Consumer<String> log) {
        this.namespaces = namespaces;
        this.entries = entries;
        this.options = options;
        this.log = log;
    }

    private interface Step {
        void run() throws RemoteException, InterruptedException;
    }

    void round() throws InterruptedException {
        try {
            attempt("new namespaces", namespaces::findNew);
            for (String namespace : namespaces.pending()) {
                attempt("namespace " + namespace, () -> namespaces.create(namespace));
            }
            for (String namespace : namespaces.ids()) {
                attempt("entries in " + namespace, () -> follow(namespace));
            }
            succeeded("following");
        } catch (RemoteException e) {
            failed("following", e);
        }
    }

    /** Only an outage ends the round. */
    private void attempt(String what, Step step) throws RemoteException, InterruptedException {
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

    private void failed(String what, RemoteException failure) {
        String reason = String.valueOf(failure.getMessage());
        if (!reason.equals(failures.put(what, reason))) {
            log.accept(what + ": failed, and is tried again: " + reason);
        }
    }

    private void follow(String namespace) throws RemoteException, InterruptedException {
        Map<ConfigKey, Listed> theirs = entries.source().index(namespace);
        Map<ConfigKey, Listed> ours = entries.target().index(namespace);
        Set<ConfigKey> keys = new TreeSet<>(theirs.keySet());
        entries.agreed().keySet().stream()
                .filter(key -> key.namespace().equals(namespace))
                .forEach(keys::add);
        for (ConfigKey key : keys) {
            Listed from = theirs.getOrDefault(key, entries.source().place(key));
            Listed to = ours.getOrDefault(key, entries.target().place(key));
            if (from.mark().equals(to.mark())) {
                agree(key, from.mark());
            } else if (!marks(from, to).equals(handled.get(key))) {
                String name = EntryApi.item(key).toString();
                attempt(name, () -> {
                    handled.remove(key);
                    String said = reconcile(from, to, theirs.isEmpty());
                    if (!said.isEmpty()) {
                        log.accept(name + ": " + said);
                    }
                });
            }
        }
    }

    /** An absent entry has the empty mark. */
    private void agree(ConfigKey key, String mark) {
        handled.remove(key);
        entries.agreed().compute(key, (same, before) -> mark.isEmpty() ? null : mark);
    }

    /** Leaves an entry alone until a list shows another change. */
    private String keep(Listed from, Listed to, String reason) {
        handled.put(from.key(), marks(from, to));
        return reason;
    }

    private static String marks(Listed from, Listed to) {
        return from.mark() + "\n" + to.mark();
    }

    /**
     * Reads both sides again, because a list may be incomplete or outdated. Returns what is to be said.
     *
     * @param emptied whether the source lists no entry in the namespace, as after a start without its data
     */
    private String reconcile(Listed from, Listed to, boolean emptied) throws RemoteException, InterruptedException {
        Entry wanted = entries.source().read(from);
        if (wanted == null && !from.mark().isEmpty()) {
            // The 404 may be a proxy's. The next list shows whether it was deleted.
            throw RemoteException.unusable(Entries.NOT_RETURNED);
        }
        Entry present = entries.target().read(to);
        String agreed = Objects.requireNonNullElse(entries.agreed().get(from.key()), "");
        if (mark(wanted).equals(mark(present))) {
            agree(from.key(), mark(wanted));
            return "";
        }
        if (mark(wanted).equals(agreed)) {
            return keep(
                    from,
                    to,
                    (present == null ? "deleted" : "edited") + " at the target; it stays so, and the sides differ");
        }
        boolean untouched = mark(present).equals(agreed);
        if (wanted == null) {
            String stays = "deleted at the source; it stays at the target, ";
            if (!options.overwrite()) {
                return keep(from, to, stays + "since only --overwrite deletes");
            }
            if (!untouched) {
                return keep(from, to, stays + "where it was edited");
            }
            if (emptied) {
                return keep(from, to, stays + "since the source has no entry left there and may have lost its data");
            }
            entries.target().delete(to, Objects.requireNonNull(present));
            agree(from.key(), "");
            return "deleted at the source, and so at the target";
        }
        if (!untouched && (!options.overwrite() || present != null && entries.keepsNewer(wanted, present))) {
            return keep(
                    from,
                    to,
                    "changed on both sides; the target's stays"
                            + (options.overwrite() ? ", since it is newer" : ", since only --overwrite replaces it"));
        }
        entries.target().write(to, wanted, present);
        agree(from.key(), wanted.mark());
        return untouched ? "copied" : "changed on both sides; the target's is replaced";
    }

    private static String mark(@Nullable Entry entry) {
        return entry == null ? "" : entry.mark();
    }
}
