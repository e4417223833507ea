package io.registry.server.core.member;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A sorted page of one member's subscriptions. {@code more} is true if further pages follow. */
public record Subscriptions(List<Subscription> entries, boolean more) {

    /** The maximum number of entries in a reply to another member. */
    public static final int REPLY_ENTRIES_MAX = 20_000;

    /** The maximum number of characters in a reply. At three bytes each, this is well below the frame limit. */
    private static final int CHARACTERS_MAX = 2 * 1024 * 1024;

    public Subscriptions {
        entries = List.copyOf(entries);
    }

    /** Truncates the page to the size limit of a reply, keeping at least one entry. */
    public Subscriptions truncated() {
        long characters = 0;
        for (int i = 0; i < entries.size(); i++) {
            characters += entries.get(i).length();
            if (i > 0 && characters > CHARACTERS_MAX) {
                return new Subscriptions(entries.subList(0, i), true);
            }
        }
        return this;
    }

    /** Collects one page from unsorted input, holding at most two pages in memory. Input that is nearly in order is cheap. */
    public static final class First {

        private final @Nullable Subscription after;
        private final int max;
        private final List<Subscription> kept = new ArrayList<>();
        private boolean more;

        /** Keeps the first {@code max} entries that follow {@code after}; null starts at the beginning. */
        public First(@Nullable Subscription after, int max) {
            this.after = after;
            this.max = max;
        }

        public void add(Subscription subscription) {
            if (after != null && subscription.compareTo(after) <= 0) {
                return;
            }
            kept.add(subscription);
            if (kept.size() > 2L * max) {
                trim();
            }
        }

        private void trim() {
            Collections.sort(kept);
            if (kept.size() > max) {
                kept.subList(max, kept.size()).clear();
                more = true;
            }
        }

        public Subscriptions toSubscriptions() {
            trim();
            return new Subscriptions(kept, more);
        }
    }
}
