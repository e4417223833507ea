package io.registry.server.core.service;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.HolderId;
import java.lang.ref.SoftReference;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One service in the index.
 *
 * <p><b>Threading</b>: {@link #publish} on the loop only; {@link #view} from any thread. One volatile write publishes
 * the state.
 */
final class ServiceEntry {

    private final ServiceKey key;
    private final SentTimes times = new SentTimes();
    private volatile ServiceState state;

    /** Its lists take several times the JSON of the instances, and no limit counts them. So they give way to a full heap. */
    private volatile @Nullable SoftReference<ServiceView> view;

    /** When the last instance left, on the monotonic clock; meaningful while there is none. Written on the loop. */
    long emptySinceMillis;

    /** See {@link Holdings}. Written on the loop. */
    @Nullable
    HolderId holder;

    final PublishedAddresses addresses = new PublishedAddresses();

    /** The counts of its namespace. */
    final Counts namespace;

    /** What it adds to the instances there. Written on the loop. */
    volatile int counted;

    /** Whether an override may give an instance another host. Written on the loop. */
    boolean overridesHost;

    /** The services of a namespace, and their instances without those that are only retained. */
    record Counts(AtomicInteger services, AtomicInteger instances) {}

    ServiceEntry(ServiceKey key, ServiceState state, Counts namespace, long nowMillis) {
        this.namespace = namespace;
        this.key = key;
        this.state = state;
        this.emptySinceMillis = nowMillis;
    }

    ServiceKey key() {
        return key;
    }

    ServiceState state() {
        return state;
    }

    long latestSentMillis() {
        return times.latest();
    }

    void publish(ServiceState next) {
        state = next;
        // Otherwise the old revision's bytes would stay in memory until the next read.
        view = null;
    }

    /** Replaces the drains with some that cover the same instances here, so the view stays. */
    void useDrains(Drains drains) {
        ServiceState now = state;
        state = now.withDrains(now.revision(), drains);
    }

    ServiceView view() {
        ServiceState now = state;
        SoftReference<ServiceView> kept = view;
        ServiceView made = kept == null ? null : kept.get();
        if (made == null || made.revision() != now.revision()) {
            made = new ServiceView(key, now, times);
            view = new SoftReference<>(made);
        }
        return made;
    }
}
