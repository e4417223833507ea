package io.registry.server.eureka;

import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.Viewer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The snapshots of the scopes that clients ask for. Only a scope with services is watched, so invented URLs leave
 * nothing behind.
 *
 * <p><b>Threading</b>: any thread.
 */
final class Snapshots {

    /** Every client fetches the changes at every poll. */
    private static final long CHANGE_BYTES_MAX = 10 * 1024 * 1024;

    private final Discovery discovery;
    private final LongSupplier nanos;
    private final ListLimit limit;
    private final Map<Scope, ZoneWatches> watches = new ConcurrentHashMap<>();
    private final Sweep sweep;

    Snapshots(Discovery discovery, RegistryLoop loop, LongSupplier nanos, ListLimit limit) {
        this.discovery = discovery;
        this.nanos = nanos;
        this.limit = limit;
        this.sweep = new Sweep(loop, () -> watches.values().removeIf(ZoneWatches::sweep), watches::isEmpty);
    }

    Snapshot of(Scope scope, Viewer viewer) {
        ZoneWatches ofScope = watches.get(scope);
        if (ofScope == null) {
            if (discovery.keys(scope.namespace(), scope.group()).isEmpty()) {
                return Snapshot.empty(new Documents(limit, size -> {}));
            }
            ofScope = watches.computeIfAbsent(scope, any -> new ZoneWatches(shownTo -> watch(scope, shownTo)));
            sweep.schedule();
        }
        return ofScope.of(viewer, discovery.traffic().hasNearby(scope.namespace()) ? discovery.zones() : null)
                .snapshot();
    }

    private ScopeWatch watch(Scope scope, Viewer viewer) {
        return new ScopeWatch(
                scope, viewer, discovery, nanos, limit, new Documents(limit, this::makeRoom), this::roomForChanges);
    }

    private Stream<ScopeWatch> all() {
        return watches.values().stream().flatMap(ZoneWatches::all);
    }

    long cachedBytes() {
        return all().mapToLong(watch -> watch.documents().bytes()).sum();
    }

    /**
     * Returns how many bytes of changes a scope may keep that now has {@code ownBytes}: what the others leave of one
     * budget, and always an equal share. The others give way at their next change.
     */
    private long roomForChanges(long ownBytes) {
        long budget = Math.min(CHANGE_BYTES_MAX, limit.bytesMax() / 2);
        long others = all().mapToLong(ScopeWatch::changeBytes).sum() - ownBytes;
        return Math.min(budget, Math.max(budget - others, budget / Math.max(1, all().count())));
    }

    /**
     * All scopes together keep as much as the largest list and its delta may take. A response that does not fit displaces
     * all others, so that rare questions cannot keep out the frequent ones.
     */
    private void makeRoom(long bytes) {
        if (cachedBytes() + bytes > 2 * limit.bytesMax()) {
            all().forEach(watch -> watch.documents().clear());
        }
    }
}
