package io.registry.server.eureka;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Viewer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Takes the snapshots of one scope for the consumers of one zone, or of none: on demand, and at most one a second. A snapshot in which nothing has changed keeps
 * its encoded responses.
 *
 * <p><b>Threading</b>: any thread. The lock guards {@link #services} and {@link #changes}, and lets one caller do the
 * work for all.
 */
final class ScopeWatch {

    static final Duration AGE_MAX = Duration.ofSeconds(1);

    private static final Duration IDLE_MAX = Duration.ofMinutes(10);

    /** No instance is shorter in either format, so a list of too many is refused before it is built. */
    private static final int INSTANCE_BYTES_MIN = 600;

    private record Service(long revision, List<ListedInstance> instances) {}

    /** If {@code leastBytes} is beyond the limit, the snapshot is an earlier one and is not served. */
    private record Taken(Snapshot snapshot, long leastBytes, long atNanos) {}

    private final Scope scope;
    private final Viewer viewer;
    private final Discovery discovery;
    private final LongSupplier nanos;
    private final ListLimit limit;
    private final Documents documents;
    private final ReentrantLock lock = new ReentrantLock();
    private final Changes changes;
    private Map<ServiceKey, Service> services = Map.of();
    private boolean restatesNext;
    private volatile @Nullable Taken latest;
    private volatile long usedNanos;
    private final AtomicBoolean restates = new AtomicBoolean();

    ScopeWatch(
            Scope scope,
            Viewer viewer,
            Discovery discovery,
            LongSupplier nanos,
            ListLimit limit,
            Documents documents,
            LongUnaryOperator roomForChanges) {
        this.scope = scope;
        this.viewer = viewer;
        this.discovery = discovery;
        this.nanos = nanos;
        this.limit = limit;
        this.documents = documents;
        this.usedNanos = nanos.getAsLong();
        this.changes = new Changes(usedNanos, roomForChanges);
    }

    /** Returns a recent snapshot, or throws if the scope has too many instances. */
    Snapshot snapshot() {
        Taken taken = latest;
        if (taken == null || !isRecent(taken)) {
            taken = takeOnce();
        }
        limit.check(taken.leastBytes());
        return taken.snapshot();
    }

    /** A scope whose services are gone falls idle even if clients still poll it. */
    boolean isIdle() {
        return nanos.getAsLong() - usedNanos >= IDLE_MAX.toNanos();
    }

    /** Prepares the next snapshot for clients whose list has come from another watch. */
    void restate() {
        restates.set(true);
    }

    Documents documents() {
        return documents;
    }

    long changeBytes() {
        return changes.bytes();
    }

    private boolean isRecent(Taken taken) {
        return nanos.getAsLong() - taken.atNanos() < AGE_MAX.toNanos() && !restates.get();
    }

    private Taken takeOnce() {
        lock.lock();
        try {
            Taken taken = latest;
            if (taken == null || !isRecent(taken)) {
                taken = take(taken == null ? Snapshot.empty(documents) : taken.snapshot(), nanos.getAsLong());
                latest = taken;
            }
            return taken;
        } finally {
            lock.unlock();
        }
    }

    /** Maps only the services that have a new revision. */
    private Taken take(Snapshot before, long nowNanos) {
        restatesNext |= restates.getAndSet(false);
        Map<ServiceKey, Service> current = new LinkedHashMap<>();
        boolean changed = false;
        long leastBytes = 0;
        for (ServiceKey key : discovery.keys(scope.namespace(), scope.group())) {
            ServiceView view = discovery.service(key);
            Service known = services.get(key);
            if (view == null) {
                continue;
            }
            Service service = known != null && known.revision() == view.revision()
                    ? known
                    : new Service(view.revision(), ListedInstance.of(view, viewer));
            if (!service.instances().isEmpty()) {
                changed |= known == null || !known.instances().equals(service.instances());
                current.put(key, service);
                leastBytes += (long) INSTANCE_BYTES_MIN * service.instances().size();
                usedNanos = nowNanos;
            }
            if (leastBytes > limit.bytesMax()) {
                return new Taken(before, leastBytes, nowNanos);
            }
        }
        changed |= current.size() != services.size();
        services = current;
        return new Taken(next(before, changed, nowNanos), leastBytes, nowNanos);
    }

    private Snapshot next(Snapshot before, boolean changed, long nowNanos) {
        boolean expired = changes.expire(nowNanos);
        if (changed || restatesNext) {
            ApplicationList all = listOf(services);
            changes.record(before.all(), all, nowNanos);
            if (restatesNext) {
                restatesNext = false;
                changes.restate(viewer.seesWhole() ? all : everything(), all, nowNanos);
            }
            return snapshot(all, before.version() + 1, nowNanos);
        }
        if (expired) {
            return snapshot(before.all(), before.version() + 1, nowNanos);
        }
        return new Snapshot(
                before.all(),
                before.delta(),
                before.services(),
                changes.isComplete(nowNanos),
                before.version(),
                documents);
    }

    private Snapshot snapshot(ApplicationList all, long version, long nowNanos) {
        Delta delta = changes.delta(all);
        Set<ServiceKey> keys = new HashSet<>(services.keySet());
        delta.entries().instances().forEach(each -> keys.add(each.service()));
        documents.age(version);
        return new Snapshot(all, delta, keys, changes.isComplete(nowNanos), version, documents);
    }

    private ApplicationList everything() {
        Map<ServiceKey, Service> whole = new LinkedHashMap<>();
        for (ServiceKey key : services.keySet()) {
            ServiceView view = discovery.service(key);
            if (view != null && view.hasInstances()) {
                whole.put(key, new Service(view.revision(), ListedInstance.of(view)));
            }
        }
        whole.values().removeIf(service -> service.instances().isEmpty());
        return listOf(whole);
    }

    private static ApplicationList listOf(Map<ServiceKey, Service> services) {
        Map<String, Map<String, ListedInstance>> byId = new HashMap<>();
        services.forEach((key, service) -> {
            Map<String, ListedInstance> application =
                    byId.computeIfAbsent(Scope.application(key.name()), any -> new LinkedHashMap<>());
            service.instances().forEach(each -> application.merge(each.id(), each, ListedInstance::newer));
        });
        SortedMap<String, List<ListedInstance>> applications = new TreeMap<>();
        byId.forEach((name, instances) -> applications.put(name, List.copyOf(instances.values())));
        return new ApplicationList(applications);
    }
}
