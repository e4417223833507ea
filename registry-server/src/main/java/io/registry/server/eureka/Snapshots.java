package io.registry.server.eureka;

import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.query.Discovery;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The snapshots of the scopes that clients ask for. Only a scope with services is watched, so invented URLs leave
 * nothing behind.
 *
 * <p><b>Threading</b>: any thread.
 */
final class Snapshots {

    private final Discovery discovery;
    private final LongSupplier nanos;
    private final ListLimit limit;
    private final Map<Scope, ScopeWatch> watches = new ConcurrentHashMap<>();
    private final Sweep sweep;

    Snapshots(Discovery discovery, RegistryLoop loop, LongSupplier nanos, ListLimit limit) {
        this.discovery = discovery;
        this.nanos = nanos;
        this.limit = limit;
        this.sweep = new Sweep(loop, () -> watches.values().removeIf(ScopeWatch::isIdle), watches::isEmpty);
    }

    Snapshot of(Scope scope) {
        ScopeWatch watch = watches.get(scope);
        if (watch != null) {
            return watch.snapshot();
        }
        if (discovery.keys(scope.namespace(), scope.group()).isEmpty()) {
            return Snapshot.empty(limit);
        }
        watch = watches.computeIfAbsent(scope, any -> new ScopeWatch(scope, discovery, nanos, limit));
        sweep.schedule();
        return watch.snapshot();
    }

    long cachedBytes() {
        return watches.values().stream().mapToLong(ScopeWatch::cachedBytes).sum();
    }
}
