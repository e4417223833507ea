package io.registry.server.core.client;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.Timeouts;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.distro.task.Slice;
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
    private static final long RECHECK_MILLIS = 5_000;

    /** The recheck interval of an overdue instance during a grace period, which may end at any time. */
    private static final long GRACE_RECHECK_MILLIS = 500;

    /** The maximum interval between checks, since an operator may change an instance's timeouts. */
    private static final long CHECK_MILLIS_MAX = 60_000;

    /** Marks an instance that is in no bucket. */
    private static final long UNSCHEDULED = Long.MAX_VALUE;

    /** Supplies the timeouts and acts on them. */
    public interface ExpirationListener {

        /** Returns an instance's current timeouts. Called for every check. */
        Timeouts times(ClientId client);

        /** Returns for how long after its last heartbeat no instance times out at present; usually 0. */
        default long graceMillis() {
            return 0;
        }

        /** Called once each time an instance exceeds its heartbeat timeout. */
        void unhealthy(ClientId client);

        /** Returns false while expiry is suspended. */
        boolean mayExpire();

        /** Called when an instance exceeds its delete timeout. The monitor then drops it. */
        void expired(ClientId client);
    }

    private static final class Lease {
        final ClientId client;
        final ServiceKey service;
        final String ip;
        final int port;
        long lastMillis;
        long bucket = UNSCHEDULED;
        boolean timedOut;
        boolean mustRegister;
        boolean removed;

        Lease(ClientId client, ServiceKey service, String ip, int port) {
            this.client = client;
            this.service = service;
            this.ip = ip;
            this.port = port;
        }
    }

    private final DistroTimer timer;
    private final DistroClock clock;
    private final Map<ClientId, Lease> leases = new LinkedHashMap<>();
    private final TreeMap<Long, Queue<Lease>> buckets = new TreeMap<>();
    private ExpirationListener listener = new ExpirationListener() {
        @Override
        public Timeouts times(ClientId client) {
            return new Timeouts(Long.MAX_VALUE, Long.MAX_VALUE, true);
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
    public void setListener(ExpirationListener newListener) {
        this.listener = newListener;
    }

    /** Starts monitoring an instance. The registration counts as a heartbeat. */
    public void registered(ClientId client, ServiceKey service, String ip, int port) {
        Lease entry = leases.get(client);
        if (entry == null) {
            entry = new Lease(client, service, ip, port);
            leases.put(client, entry);
        }
        entry.lastMillis = clock.monotonicMillis();
        entry.timedOut = false;
        entry.mustRegister = false;
        schedule(entry);
    }

    /** Records a heartbeat; returns false if the instance is not monitored here. */
    public boolean renew(ClientId client) {
        Lease entry = leases.get(client);
        if (entry == null) {
            return false;
        }
        entry.lastMillis = clock.monotonicMillis();
        if (entry.timedOut) {
            // It is scheduled for the delete timeout, but may become unhealthy again earlier.
            entry.timedOut = false;
            schedule(entry);
        }
        return true;
    }

    /** Returns whether the instance's last heartbeat is within its timeout. */
    public boolean isAlive(ClientId client) {
        Lease entry = leases.get(client);
        return entry != null
                && clock.monotonicMillis() - entry.lastMillis
                        <= listener.times(client).timeoutMillis();
    }

    /** Marks the record as possibly stale. Every heartbeat reply then asks the client to register, until it does. */
    public void mustRegister(ClientId client) {
        Lease entry = leases.get(client);
        if (entry != null) {
            entry.mustRegister = true;
        }
    }

    public boolean isAskedToRegister(ClientId client) {
        Lease entry = leases.get(client);
        return entry != null && entry.mustRegister;
    }

    /** Stops watching an instance. */
    public void forget(ClientId client) {
        Lease entry = leases.remove(client);
        if (entry != null) {
            entry.removed = true;
        }
    }

    public int size() {
        return leases.size();
    }

    /** Returns the service of a watched instance, or null. */
    public @Nullable ServiceKey service(ClientId client) {
        Lease entry = leases.get(client);
        return entry == null ? null : entry.service;
    }

    /** Returns the address of a watched instance, {@code ip:port}, or null. */
    public @Nullable String address(ClientId client) {
        Lease entry = leases.get(client);
        return entry == null ? null : entry.ip + ":" + entry.port;
    }

    private void schedule(Lease entry) {
        Timeouts times = listener.times(entry.client);
        long wait = entry.timedOut ? times.deleteMillis() : times.firstMillis();
        long nowMillis = clock.monotonicMillis();
        long left = times.exempt() ? CHECK_MILLIS_MAX : entry.lastMillis + wait - nowMillis;
        scheduleAt(entry, nowMillis + Math.max(0, Math.min(left, CHECK_MILLIS_MAX)));
    }

    /** Schedules a check unless an earlier one is pending, which will reschedule the instance. */
    private void scheduleAt(Lease entry, long dueMillis) {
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
        Slice slice = Slice.begin(clock);
        long now = slice.begunMillis();
        try {
            while (!buckets.isEmpty() && buckets.firstKey() * BUCKET_MILLIS <= now && !slice.isOver()) {
                Map.Entry<Long, Queue<Lease>> bucket = buckets.firstEntry();
                Lease entry = bucket.getValue().poll();
                if (entry == null) {
                    buckets.remove(bucket.getKey());
                } else if (!entry.removed && entry.bucket == bucket.getKey()) {
                    entry.bucket = UNSCHEDULED;
                    checkOrReschedule(entry, now);
                }
            }
        } finally {
            // If a check throws, or the slice is over, the rest runs in a later turn.
            arm();
        }
    }

    /** Reschedules after a failed check, because an instance in no bucket would never expire. */
    private void checkOrReschedule(Lease entry, long now) {
        try {
            check(entry, now);
        } catch (RuntimeException | Error e) {
            scheduleAt(entry, now + RECHECK_MILLIS);
            throw e;
        }
    }

    private void check(Lease entry, long now) {
        Timeouts times = listener.times(entry.client);
        long idleMillis = now - entry.lastMillis;
        boolean isOverdue = !times.exempt() && idleMillis > times.firstMillis();
        if (isOverdue && !entry.timedOut && idleMillis <= listener.graceMillis()) {
            scheduleAt(entry, now + GRACE_RECHECK_MILLIS);
            return;
        }
        boolean isExpired = !times.exempt() && idleMillis > times.deleteMillis();
        if (isExpired && listener.mayExpire()) {
            listener.expired(entry.client);
            forget(entry.client);
            return;
        }
        if (!times.exempt() && idleMillis > times.timeoutMillis() && !entry.timedOut) {
            listener.unhealthy(entry.client);
            entry.timedOut = true;
        }
        if (isExpired) {
            scheduleAt(entry, now + RECHECK_MILLIS);
        } else {
            schedule(entry);
        }
    }
}
