package io.registry.server.core.client;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects heartbeat timeouts of the instances that this node owns.
 *
 * <p>A heartbeat only updates a timestamp. Each instance waits in a half-second bucket for its earliest possible
 * timeout, at most a minute away, and is then checked and rescheduled. The cost is one check per instance and timeout
 * period, regardless of the heartbeat rate.
 *
 * <p><b>Threading</b>: on the loop only.
 */
public final class HeartbeatMonitor {

    /** Half of the promised expiry precision of one second. */
    private static final long BUCKET_MILLIS = 500;

    /** The recheck interval while expiry is suspended, or after a failed check. */
    private static final long KEPT_LOOK_MILLIS = 5_000;

    /** The maximum interval between checks, since an operator may change an instance's timeouts. */
    private static final long LOOK_MILLIS_MAX = 60_000;

    /** Marks an instance that is in no bucket. */
    private static final long NOWHERE = Long.MAX_VALUE;

    /** Supplies the timeouts and acts on them. */
    public interface ExpirationListener {

        /** Returns an instance's current timeouts. Called for every check. */
        Times times(ClientId client);

        /** Called once each time an instance exceeds its heartbeat timeout. */
        void unhealthy(ClientId client);

        /** Returns false while expiry is suspended. */
        boolean mayExpire();

        /** Called when an instance exceeds its delete timeout. The monitor then drops it. */
        void expired(ClientId client);
    }

    /**
     * The timeouts of one instance, measured from its last heartbeat.
     *
     * @param timeoutMillis until it is unhealthy
     * @param deleteMillis until it is removed
     * @param exempt whether it never times out
     */
    public record Times(long timeoutMillis, long deleteMillis, boolean exempt) {}

    private static final class Beating {
        final ClientId client;
        final ServiceKey service;
        final String ip;
        final int port;
        long lastMillis;
        long bucket = NOWHERE;
        boolean marked;
        boolean mustRegister;
        boolean over;

        Beating(ClientId client, ServiceKey service, String ip, int port) {
            this.client = client;
            this.service = service;
            this.ip = ip;
            this.port = port;
        }
    }

    private final DistroTimer timer;
    private final DistroClock clock;
    private final Map<ClientId, Beating> beating = new LinkedHashMap<>();
    private final TreeMap<Long, Queue<Beating>> buckets = new TreeMap<>();
    private ExpirationListener silence = new ExpirationListener() {
        @Override
        public Times times(ClientId client) {
            return new Times(Long.MAX_VALUE, Long.MAX_VALUE, true);
        }

        @Override
        public void unhealthy(ClientId client) {}

        @Override
        public boolean mayExpire() {
            return false;
        }

        @Override
        public void expired(ClientId client) {}
    };
    private @Nullable Cancellable armed;
    private long armedFor;

    public HeartbeatMonitor(DistroTimer timer, DistroClock clock) {
        this.timer = timer;
        this.clock = clock;
    }

    /** Call once, before the first heartbeat. */
    public void onSilence(ExpirationListener what) {
        this.silence = what;
    }

    /** Starts monitoring an instance. The registration counts as a heartbeat. */
    public void registered(ClientId client, ServiceKey service, String ip, int port) {
        Beating entry = beating.get(client);
        if (entry == null) {
            entry = new Beating(client, service, ip, port);
            beating.put(client, entry);
        }
        entry.lastMillis = clock.monotonicMillis();
        entry.marked = false;
        entry.mustRegister = false;
        place(entry);
    }

    /** Records a heartbeat; returns false if the instance is not monitored here. */
    public boolean renew(ClientId client) {
        Beating entry = beating.get(client);
        if (entry == null) {
            return false;
        }
        entry.lastMillis = clock.monotonicMillis();
        if (entry.marked) {
            // It is scheduled for the delete timeout, but may become unhealthy again earlier.
            entry.marked = false;
            place(entry);
        }
        return true;
    }

    /** Returns whether the instance's last heartbeat is within its timeout. */
    public boolean isAlive(ClientId client) {
        Beating entry = beating.get(client);
        return entry != null
                && clock.monotonicMillis() - entry.lastMillis
                        <= silence.times(client).timeoutMillis();
    }

    /** Marks the record as possibly stale. Every heartbeat reply then asks the client to register, until it does. */
    public void mustRegister(ClientId client) {
        Beating entry = beating.get(client);
        if (entry != null) {
            entry.mustRegister = true;
        }
    }

    public boolean isAskedToRegister(ClientId client) {
        Beating entry = beating.get(client);
        return entry != null && entry.mustRegister;
    }

    /** Stops watching an instance. */
    public void forget(ClientId client) {
        Beating entry = beating.remove(client);
        if (entry != null) {
            entry.over = true;
        }
    }

    public int size() {
        return beating.size();
    }

    /** Returns the service of a watched instance, or null. */
    public @Nullable ServiceKey service(ClientId client) {
        Beating entry = beating.get(client);
        return entry == null ? null : entry.service;
    }

    /** Returns the address of a watched instance, {@code ip:port}, or null. */
    public @Nullable String address(ClientId client) {
        Beating entry = beating.get(client);
        return entry == null ? null : entry.ip + ":" + entry.port;
    }

    private void place(Beating entry) {
        Times times = silence.times(entry.client);
        long wait = entry.marked ? times.deleteMillis() : Math.min(times.timeoutMillis(), times.deleteMillis());
        long nowMillis = clock.monotonicMillis();
        long left = times.exempt() ? LOOK_MILLIS_MAX : entry.lastMillis + wait - nowMillis;
        placeAt(entry, nowMillis + Math.max(0, Math.min(left, LOOK_MILLIS_MAX)));
    }

    /** Schedules a check unless an earlier one is pending, which will reschedule the instance. */
    private void placeAt(Beating entry, long dueMillis) {
        long bucket = dueMillis / BUCKET_MILLIS + 1;
        if (bucket < entry.bucket) {
            entry.bucket = bucket;
            buckets.computeIfAbsent(bucket, b -> new ArrayDeque<>()).add(entry);
            arm();
        }
    }

    private void arm() {
        if (buckets.isEmpty()) {
            return;
        }
        long first = buckets.firstKey();
        if (armed != null && armedFor <= first) {
            return;
        }
        if (armed != null) {
            armed.cancel();
        }
        armedFor = first;
        long delay = Math.max(0, first * BUCKET_MILLIS - clock.monotonicMillis());
        armed = timer.after(Duration.ofMillis(delay), this::due);
    }

    private void due() {
        armed = null;
        long now = clock.monotonicMillis();
        try {
            while (!buckets.isEmpty() && buckets.firstKey() * BUCKET_MILLIS <= now) {
                Map.Entry<Long, Queue<Beating>> bucket = buckets.firstEntry();
                Beating entry = bucket.getValue().poll();
                if (entry == null) {
                    buckets.remove(bucket.getKey());
                } else if (!entry.over && entry.bucket == bucket.getKey()) {
                    entry.bucket = NOWHERE;
                    lookOrLater(entry, now);
                }
            }
        } finally {
            // If a check throws, the rest of its bucket runs in the next turn.
            arm();
        }
    }

    /** Reschedules after a failed check, because an instance in no bucket would never expire. */
    private void lookOrLater(Beating entry, long now) {
        try {
            look(entry, now);
        } catch (RuntimeException | Error e) {
            placeAt(entry, now + KEPT_LOOK_MILLIS);
            throw e;
        }
    }

    private void look(Beating entry, long now) {
        Times times = silence.times(entry.client);
        long silent = now - entry.lastMillis;
        boolean isOver = !times.exempt() && silent > times.deleteMillis();
        if (isOver && silence.mayExpire()) {
            silence.expired(entry.client);
            forget(entry.client);
            return;
        }
        if (!times.exempt() && silent > times.timeoutMillis() && !entry.marked) {
            silence.unhealthy(entry.client);
            entry.marked = true;
        }
        if (isOver) {
            placeAt(entry, now + KEPT_LOOK_MILLIS);
        } else {
            place(entry);
        }
    }
}
