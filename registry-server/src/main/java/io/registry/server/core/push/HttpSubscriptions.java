package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.ServiceAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Subscribers that pull over HTTP and are pushed to over another way. Each pull renews the subscription; without pulls it
 * ends.
 *
 * <p><b>Threading</b>: changes on the loop; {@link #renew} and the reads from any thread.
 */
public final class HttpSubscriptions {

    /** How long a subscription lives without a pull: three pulls of the wire protocol's clients. */
    private static final Duration LIFE = Duration.ofSeconds(30);

    private static final Duration SWEEP = Duration.ofSeconds(5);

    /** What is kept of one such subscription without its texts, beside what any subscription takes, in bytes. */
    private static final long HELD_BYTES = 256;

    /**
     * Who subscribes.
     *
     * @param ip where pushes go
     * @param port the port there
     * @param agent the client's name and version
     * @param app the application's name, or empty
     */
    public record Endpoint(String ip, int port, String agent, String app) {

        /** Returns {@code ip:port}. */
        public String address() {
            return ip + ":" + port;
        }

        private long bytes() {
            return HELD_BYTES + agent.length() + app.length();
        }
    }

    /**
     * A subscription, for operators.
     *
     * @param service the service
     * @param clusters the filter
     * @param endpoint who
     */
    public record Subscription(ServiceKey service, String clusters, Endpoint endpoint) {}

    /** Makes the way to an endpoint. */
    public interface Ways {
        /**
         * Returns the way to an endpoint.
         *
         * @param ready runs on the loop when the way takes more again, after it has said that it does not
         */
        Pusher to(Endpoint endpoint, Runnable ready);
    }

    private record Key(ClientId client, ServiceKey service, String clusters) {}

    private static final class Held {
        final Endpoint endpoint;
        long lastPullMillis;

        Held(Endpoint endpoint, long lastPullMillis) {
            this.endpoint = endpoint;
            this.lastPullMillis = lastPullMillis;
        }
    }

    private final RegistryLoop loop;
    private final DistroClock clock;
    private final PushService pushes;
    private final Ways ways;
    private final Map<Key, Held> held = new ConcurrentHashMap<>();

    /** Makes the register. */
    public HttpSubscriptions(RegistryLoop loop, DistroClock clock, PushService pushes, Ways ways) {
        this.loop = loop;
        this.clock = clock;
        this.pushes = pushes;
        this.ways = ways;
    }

    /** Begins to end subscriptions whose clients no longer pull. */
    public void start() {
        loop.after(SWEEP, () -> {
            start();
            sweep();
        });
    }

    /**
     * Subscribes or renews, and answers with the state as of now. A subscriber that is new is also pushed that state,
     * from which it learns that pushes reach it.
     */
    public CompletionStage<ServiceAnswer> renew(ServiceKey service, String clusters, Endpoint endpoint) {
        ClientId client = new ClientId("udp:" + endpoint.address());
        return loop.call(() -> {
            Key key = new Key(client, service, clusters);
            Held known = held.get(key);
            if (known == null) {
                return begin(key, endpoint);
            }
            known.lastPullMillis = clock.monotonicMillis();
            return pushes.subscribe(client, service, clusters);
        });
    }

    private ServiceAnswer begin(Key key, Endpoint endpoint) {
        ClientId client = key.client();
        pushes.attach(client, ways.to(endpoint, () -> pushes.ready(client)));
        try {
            ServiceAnswer answer = pushes.subscribe(client, key.service(), key.clusters());
            held.put(key, new Held(endpoint, clock.monotonicMillis()));
            pushes.grown(client, endpoint.bytes());
            return answer;
        } finally {
            // Where the subscription was refused and is the only one.
            pushes.detachIdle(client);
        }
    }

    /** Returns all subscriptions. */
    public List<Subscription> all() {
        List<Subscription> all = new ArrayList<>();
        held.forEach(
                (key, subscription) -> all.add(new Subscription(key.service(), key.clusters(), subscription.endpoint)));
        return all;
    }

    /** Returns how many there are. */
    public int size() {
        return held.size();
    }

    private void sweep() {
        long limit = clock.monotonicMillis() - LIFE.toMillis();
        held.forEach((key, subscription) -> {
            if (subscription.lastPullMillis < limit) {
                held.remove(key);
                pushes.grown(key.client(), -subscription.endpoint.bytes());
                pushes.unsubscribe(key.client(), key.service(), key.clusters());
                pushes.detachIdle(key.client());
            }
        });
    }
}
