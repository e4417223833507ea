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
            return Snapshot.empty(new Documents(limit, size -> {}));
        }
        watch = watches.computeIfAbsent(
                scope, any -> new ScopeWatch(scope, discovery, nanos, limit, new Documents(limit, this::makeRoom)));
        sweep.schedule();
        return watch.snapshot();
    }

    long cachedBytes() {
        return watches.values().stream()
                .mapToLong(watch -> watch.documents().bytes())
                .sum();
    }

    /**
     * All scopes together keep as much as the largest list and its delta may take. A response that does not fit displaces
     * all others, so that rare questions cannot keep out the frequent ones.
     */
    private void makeRoom(long bytes) {
        if (cachedBytes() + bytes > 2 * limit.bytesMax()) {
            watches.values().forEach(watch -> watch.documents().clear());
        }
    }
}
