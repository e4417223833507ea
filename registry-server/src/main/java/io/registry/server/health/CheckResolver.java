package io.registry.server.health;

import io.registry.server.net.HostResolver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Resolves the hosts of checked instances. Clients choose these names, so the threads serve nothing else. A name whose
 * last lookup was slow uses a second executor, so that a DNS zone that times out does not keep delaying the others.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class CheckResolver {

    private static final Duration SLOW = Duration.ofSeconds(1);

    /** Deregistered names stay in the set, which starts over at this size. */
    private static final int SLOW_NAMES_MAX = 10_000;

    private final HostResolver usual;
    private final HostResolver slow;
    private final HostResolver.Lookup lookup;
    private final LongSupplier nanos;
    private final Set<String> slowNames = ConcurrentHashMap.newKeySet();
    private final LongAdder slowLookups = new LongAdder();

    /** {@code nanos} is a monotonic clock. */
    public CheckResolver(Executor usual, Executor slow, HostResolver.Lookup lookup, LongSupplier nanos) {
        this.usual = new HostResolver(usual, this::timed);
        this.slow = new HostResolver(slow, this::timed);
        this.lookup = lookup;
        this.nanos = nanos;
    }

    CompletionStage<InetAddress> resolve(String host) {
        return (slowNames.contains(host) ? slow : usual).resolve(host);
    }

    /** Counts the lookups that took more than a second. */
    public long slowLookups() {
        return slowLookups.sum();
    }

    private InetAddress timed(String name) throws UnknownHostException {
        long start = nanos.getAsLong();
        try {
            return lookup.address(name);
        } finally {
            took(name, nanos.getAsLong() - start);
        }
    }

    private void took(String name, long elapsedNanos) {
        if (elapsedNanos <= SLOW.toNanos()) {
            slowNames.remove(name);
            return;
        }
        slowLookups.increment();
        if (slowNames.size() >= SLOW_NAMES_MAX) {
            slowNames.clear();
        }
        slowNames.add(name);
    }
}
