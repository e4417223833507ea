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
 * When each beating instance of this node was last heard, and what follows when it is not.
 *
 * <p>A beat writes one number. Instances wait in buckets of half a second for the time at which they could first be
 * overdue, a minute at most; only then is one looked at, and moved to its next bucket. So the cost is one look per instance
 * and time-out, and nothing per instance and tick, however often it beats or registers.
 *
 * <p><b>Threading</b>: on the loop only.
 */
public final class HeartbeatMonitor {

    /** The width of a bucket: half of the second to which expiry is promised. */
    private static final long BUCKET_MILLIS = 500;

    /** How often an instance is looked at that would be removed, if any might be. */
    private static final long KEPT_LOOK_MILLIS = 5_000;

    /** How long it takes at most until an instance is looked at: an operator may have given it other times. */
    private static final long LOOK_MILLIS_MAX = 60_000;

    /** The bucket of an instance that waits in none. */
    private static final long NOWHERE = Long.MAX_VALUE;

    /** What happens when an instance falls silent. */
    public interface ExpirationListener {

        /** Returns the times of an instance as they are now; read each time one is due. */
        Times times(ClientId client);

        /** An instance has not been heard for its time-out. Called once for each silence. */
        void unhealthy(ClientId client);

        /** Returns whether instances may be removed for silence now, or are kept until that is so. */
        boolean mayExpire();

        /** An instance has not been heard for its delete time-out; the monitor forgets it. */
        void expired(ClientId client);
    }

    /**
     * The times of one instance.
     *
     * @param timeoutMillis without a beat after which it is unhealthy
     * @param deleteMillis without a beat after which it is removed
     * @param exempt whether it never expires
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

    /** Makes a monitor that watches nobody yet. */
    public HeartbeatMonitor(DistroTimer timer, DistroClock clock) {
        this.timer = timer;
        this.clock = clock;
    }

    /** Sets what happens when an instance falls silent. Called once, before the first beat. */
    public void onSilence(ExpirationListener what) {
        this.silence = what;
    }

    /** Notes a registration: the instance counts as heard now. */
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

    /**
     * Notes a beat.
     *
     * @return false where the instance is not watched here
     */
    public boolean renew(ClientId client) {
        Beating entry = beating.get(client);
        if (entry == null) {
            return false;
        }
        entry.lastMillis = clock.monotonicMillis();
        if (entry.marked) {
            // It waits for its removal, and may be unhealthy again long before.
            entry.marked = false;
            place(entry);
        }
        return true;
    }

    /** Returns whether an instance has been heard within its time-out, so that nobody may call it silent. */
    public boolean isAlive(ClientId client) {
        Beating entry = beating.get(client);
        return entry != null
                && clock.monotonicMillis() - entry.lastMillis
                        <= silence.times(client).timeoutMillis();
    }

    /** Notes that the client's word is old: it is asked to register at each beat until it does. */
    public void mustRegister(ClientId client) {
        Beating entry = beating.get(client);
        if (entry != null) {
            entry.mustRegister = true;
        }
    }

    /** Returns whether the client is to be asked to register. */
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

    /** Returns how many instances are watched. */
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

    /** Has an instance wait for a time, unless it waits for an earlier one: then it is placed anew. */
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
            // Where one has failed, the others of its bucket are still there, and have their turn next.
            arm();
        }
    }

    /** Looks at an instance, and has it looked at again where that fails: what is in no bucket would live for ever. */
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
