package io.registry.server.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Some subscriptions of a node, in their order.
 *
 * @param entries these
 * @param more whether others follow them
 */
public record Subscriptions(List<Subscription> entries, boolean more) {

    /** So many are told to another member at once; who wants more asks again. */
    public static final int TOLD_MAX = 20_000;

    /** So many characters, of up to three bytes, they have together: a fraction of what a message between members may. */
    private static final int CHARACTERS_MAX = 2 * 1024 * 1024;

    /** Keeps the entries as they are now. */
    public Subscriptions {
        entries = List.copyOf(entries);
    }

    /** Returns as many of these as another member is told at once, one at least. */
    public Subscriptions told() {
        long characters = 0;
        for (int i = 0; i < entries.size(); i++) {
            characters += entries.get(i).length();
            if (i > 0 && characters > CHARACTERS_MAX) {
                return new Subscriptions(entries.subList(0, i), true);
            }
        }
        return this;
    }

    /** Takes subscriptions in any order, and keeps the first: what follows them is not held. */
    public static final class First {

        private final @Nullable Subscription after;
        private final int max;
        private final PriorityQueue<Subscription> kept = new PriorityQueue<>(Collections.reverseOrder());
        private boolean more;

        /**
         * Makes it empty.
         *
         * @param after keeps only those that follow this one; null for all
         * @param max how many it keeps
         */
        public First(@Nullable Subscription after, int max) {
            this.after = after;
            this.max = max;
        }

        /** Takes another one. */
        public void add(Subscription subscription) {
            if (after != null && subscription.compareTo(after) <= 0) {
                return;
            }
            kept.add(subscription);
            if (kept.size() > max) {
                kept.remove();
                more = true;
            }
        }

        /** Returns those that it has kept. */
        public Subscriptions toSubscriptions() {
            List<Subscription> entries = new ArrayList<>(kept);
            Collections.sort(entries);
            return new Subscriptions(entries, more);
        }
    }
}
