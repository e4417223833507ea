package io.registry.client.cache;

import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.server.ListSource;
import io.registry.proto.payload.WireService;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An LRU cache of query results, which keeps a server on probation from removing instances it does not know yet.
 * Unconfirmed instances still expire: queries get no removal events, and each response may come from another new
 * server.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class AskedLists {

    /** The maximum number of cached services plus instances. */
    private static final int ENTRIES_MAX = 10_000;

    /** How long a result may supplement later ones. */
    private static final Duration REMEMBERED = Duration.ofMinutes(1);

    /**
     * A cached result.
     *
     * @param entries its weight towards the limit
     * @param confirmedMillis when a server last confirmed all its instances
     */
    private record CachedResult(int entries, long confirmedMillis) {}

    private final ClientLoop loop;
    private final String namespace;
    private final ServiceCache last;
    private final Map<ServiceKey, CachedResult> results = new LinkedHashMap<>(16, 0.75f, true);
    private int entries;

    public AskedLists(ClientLoop loop, String namespace) {
        this.loop = loop;
        this.namespace = namespace;
        this.last = new ServiceCache(namespace, false, view -> {
            // Queries have no listeners.
        });
    }

    /** Returns the result, plus the cached instances that a server on probation may not know yet. */
    public WireService completed(ListSource source, WireService answer) {
        ServiceKey key = new ServiceKey(namespace, answer.group(), answer.name());
        long now = loop.nowMillis();
        CachedResult before = results.get(key);
        if (before != null && now - before.confirmedMillis > REMEMBERED.toMillis()) {
            forget(key, before);
            before = null;
        }
        last.applyUpdate(source, answer, false);
        ServiceView view = last.view(key);
        WireService completed = view == null ? answer : answer.withHosts(view.hosts());
        long whole = before != null && last.isInDoubt(key) ? before.confirmedMillis : now;
        CachedResult next = new CachedResult(1 + completed.hosts().size(), whole);
        results.put(key, next);
        entries += next.entries - (before == null ? 0 : before.entries);
        while (entries > ENTRIES_MAX) {
            Map.Entry<ServiceKey, CachedResult> eldest =
                    results.entrySet().iterator().next();
            forget(eldest.getKey(), eldest.getValue());
        }
        return completed;
    }

    private void forget(ServiceKey key, CachedResult what) {
        results.remove(key);
        last.remove(key);
        entries -= what.entries;
    }
}
