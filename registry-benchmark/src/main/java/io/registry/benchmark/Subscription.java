package io.registry.benchmark;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The list that one client holds of one service, and the changes that have yet to reach it.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class Subscription {

    private final List<Change> awaited = new ArrayList<>();
    private @Nullable InstanceList held;

    /** Takes a response or a push. Like the SDK, it ignores a list that is older than the one it holds. */
    synchronized void accept(InstanceList list) {
        if (held != null && list.lastRefTime() < held.lastRefTime()) {
            return;
        }
        held = list;
        for (Iterator<Change> changes = awaited.iterator(); changes.hasNext(); ) {
            Change change = changes.next();
            if (change.showsIn(list)) {
                changes.remove();
                change.arrived();
            }
        }
    }

    /** Times a change that is about to be sent, if this client already holds a list that the change outdates. */
    synchronized void await(Change change) {
        if (held != null && !change.showsIn(held)) {
            awaited.add(change);
        }
    }

    /** Says what is wrong with the list, if anything. */
    synchronized Optional<String> problem(String service, Fingerprint expected) {
        if (held != null && held.fingerprint().equals(expected)) {
            return Optional.empty();
        }
        return Optional.of("a subscriber of " + service + " holds "
                + (held == null ? "no list" : held.fingerprint().insteadOf(expected)));
    }
}
