package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Subscriptions of clients that poll over HTTP and receive pushes over UDP. Each poll renews the subscription.
 *
 * <p><b>Threading</b>: writes on the loop; {@link #renew} and reads from any thread.
 */
public final class HttpSubscriptions {

    /** A subscription expires after three missed polls of a Nacos client. */
    private static final Duration LEASE_TIME = Duration.ofSeconds(30);

    private static final Duration SWEEP = Duration.ofSeconds(5);
    private static final String ID_PREFIX = "udp:";

    /** Estimated memory on top of an ordinary subscription, excluding strings. */
    private static final long LEASE_BYTES = 256;

    /**
     * A subscriber and its push address.
     *
     * @param agent the client's name and version
     * @param app the application name, or empty
     */
    public record Endpoint(String ip, int port, String agent, String app) {

        /** Returns {@code ip:port}. */
        public String address() {
            return ip + ":" + port;
        }

        private long bytes() {
            return LEASE_BYTES + agent.length() + app.length();
        }
    }

    /** A subscription as the admin API lists it. */
    public record Subscription(ServiceKey service, String clusters, Endpoint endpoint) {}

    /** Creates pushers for endpoints. */
    public interface PusherFactory {
        /** Returns a pusher. {@code ready} runs on the loop when it becomes ready after it has reported otherwise. */
        Pusher to(Endpoint endpoint, Runnable ready);
    }

    private record Key(ClientId client, ServiceKey service, String clusters) {}

    private static final class Lease {
        final Endpoint endpoint;
        long lastPullMillis;

        Lease(Endpoint endpoint, long lastPullMillis) {
            this.endpoint = endpoint;
            this.lastPullMillis = lastPullMillis;
        }
    }

    private final RegistryLoop loop;
    private final DistroClock clock;
    private final PushService pushes;
    private final PusherFactory pushers;
    private final Map<Key, Lease> leases = new ConcurrentHashMap<>();

    public HttpSubscriptions(RegistryLoop loop, DistroClock clock, PushService pushes, PusherFactory pushers) {
        this.loop = loop;
        this.clock = clock;
        this.pushes = pushes;
        this.pushers = pushers;
    }

    /** Starts to expire subscriptions. */
    public void start() {
        loop.after(SWEEP, () -> {
            start();
            sweep();
        });
    }

    /**
     * Subscribes or renews, and returns the current state. A new subscriber also gets a push, which shows it that
     * pushes arrive.
     */
    public CompletionStage<ServiceAnswer> renew(ServiceKey service, Selection selection, Endpoint endpoint) {
        ClientId client = idOf(endpoint.address());
        return loop.call(() -> {
            Key key = new Key(client, service, selection.clusters());
            Lease known = leases.get(key);
            if (known == null) {
                return begin(key, selection, endpoint);
            }
            known.lastPullMillis = clock.monotonicMillis();
            return pushes.subscribe(client, service, selection);
        });
    }

    private ServiceAnswer begin(Key key, Selection selection, Endpoint endpoint) {
        ClientId client = key.client();
        pushes.attach(client, HolderId.ofHost(endpoint.ip()), pushers.to(endpoint, () -> pushes.ready(client)));
        try {
            ServiceAnswer answer = pushes.subscribe(client, key.service(), selection);
            leases.put(key, new Lease(endpoint, clock.monotonicMillis()));
            pushes.charge(client, endpoint.bytes());
            return answer;
        } finally {
            // Cleans up if the client's only subscription was rejected.
            pushes.detachIdle(client);
        }
    }

    public List<Subscription> all() {
        List<Subscription> all = new ArrayList<>();
        leases.forEach(
                (key, subscription) -> all.add(new Subscription(key.service(), key.clusters(), subscription.endpoint)));
        return all;
    }

    /** Returns the endpoint of a subscription, or null if it is not one of these. */
    public @Nullable Endpoint endpoint(SubscriptionState subscription) {
        return endpoint(subscription.client(), subscription.service(), subscription.clusters());
    }

    public @Nullable Endpoint endpoint(ClientId client, ServiceKey service, String clusters) {
        Lease lease = leases.get(new Key(client, service, clusters));
        return lease == null ? null : lease.endpoint;
    }

    /** Returns the id of the subscriber at an {@link Endpoint#address}. */
    public static ClientId idOf(String address) {
        return new ClientId(ID_PREFIX + address);
    }

    /** Returns the IP address of a subscriber, or null if it is not one of these. */
    public static @Nullable String ipOf(ClientId client) {
        String id = client.value();
        return id.startsWith(ID_PREFIX) ? id.substring(ID_PREFIX.length(), id.lastIndexOf(':')) : null;
    }

    public int size() {
        return leases.size();
    }

    private void sweep() {
        long limit = clock.monotonicMillis() - LEASE_TIME.toMillis();
        leases.forEach((key, subscription) -> {
            if (subscription.lastPullMillis < limit) {
                leases.remove(key);
                pushes.charge(key.client(), -subscription.endpoint.bytes());
                pushes.unsubscribe(key.client(), key.service(), Selection.of(key.clusters()));
                pushes.detachIdle(key.client());
            }
        });
    }
}
