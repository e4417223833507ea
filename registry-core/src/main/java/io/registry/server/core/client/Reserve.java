package io.registry.server.core.client;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides who may exceed a shared limit, so that an application which has filled it does not lock out the others.
 *
 * <p>A <i>holder</i> is whatever accumulates the resource. It is <i>large</i> if it has over 1% of the limit. While the
 * limit is full and a holder is large, the others may exceed the limit by a tenth. This reserve lies above the limit, so
 * anybody may use the whole limit, and without a large holder the limit is exact.
 *
 * <p><b>Threading</b>: one writer at a time; reads from any thread.
 *
 * @param <H> identifies a holder
 */
public final class Reserve<H> {

    /** At a low limit, the few connections or services of an ordinary application would be more than 1%. */
    private static final int ALWAYS_SMALL = 10;

    private final long limit;
    private final ConcurrentMap<H, AtomicLong> held = new ConcurrentHashMap<>();
    private volatile int largeHolders;

    public Reserve(long limit) {
        this.limit = limit;
    }

    public static boolean isLarge(long held, long limit) {
        return held > Math.max(ALWAYS_SMALL, limit / 100);
    }

    /** Returns a limit with its reserve. */
    public static long ceiling(long limit) {
        return limit + limit / 10;
    }

    /** Returns how far a small holder may go now. */
    public long ceiling() {
        return largeHolders > 0 ? ceiling(limit) : limit;
    }

    /** Counts what a holder has got, or has released if {@code more} is negative. */
    public void add(H holder, long more) {
        if (more == 0) {
            return;
        }
        long after = held.computeIfAbsent(holder, any -> new AtomicLong()).addAndGet(more);
        if (after == 0) {
            held.remove(holder);
        }
        if (isLarge(after, limit) != isLarge(after - more, limit)) {
            int large = largeHolders;
            largeHolders = large + Long.signum(more);
        }
    }

    public long held(H holder) {
        AtomicLong amount = held.get(holder);
        return amount == null ? 0 : amount.get();
    }

    /** Returns whether a holder may get more, while all together use this much. */
    public boolean admits(H holder, long used, long more) {
        return admits(holder, used, more, limit);
    }

    /** The same for a further limit on a part of the resource, which the holder shares with others. */
    public boolean admits(H holder, long used, long more, long partLimit) {
        return used + more <= partLimit
                || (largeHolders > 0
                        && !isLarge(held(holder) + more, Math.min(limit, partLimit))
                        && used + more <= ceiling(partLimit));
    }

    /** Returns whether a holder would be large with this much more. */
    public boolean wouldBeLarge(H holder, long more) {
        return isLarge(held(holder) + more, limit);
    }

    /** Returns the end of a refusal's message, which tells a large holder that it is the cause. Empty for the others. */
    public String blame(H holder) {
        return wouldBeLarge(holder, 0) ? "; this client itself holds too much of that: " + held(holder) : "";
    }

    /** Scans the holders. */
    public Optional<Map.Entry<H, Long>> largest() {
        return held.entrySet().stream()
                .map(each -> Map.entry(each.getKey(), each.getValue().get()))
                .max(Map.Entry.comparingByValue());
    }
}
