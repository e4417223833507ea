package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.PreservedMetadata;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceMemory;
import io.registry.server.core.client.Publication;
import io.registry.server.core.client.Published;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Tracks the live and recently lost instances of one service. An instance counts once, however many clients publish it.
 *
 * <p>An instance is lost from the loss of its last publisher until any client publishes it again. Its publication is
 * stored so that it can be listed at the same position. An unhealthy heartbeat client is no publisher in this sense: it is
 * lost when it misses its heartbeats, and not again when it is removed.
 *
 * <p><b>Bounds</b>: lost instances never outnumber the recent peak of live ones; the oldest are dropped first.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class ServiceLosses {

    /** The publication of a lost client. Its time includes {@link #pausedMillis}. */
    private record Loss(Published published, String address, Cause cause, long atMillis) {}

    private final Map<InstanceKey, Integer> living = new HashMap<>();
    private final TreeMap<InstanceKey, ClientId> lostBy = new TreeMap<>();
    private final LinkedHashMap<ClientId, Loss> losses = new LinkedHashMap<>();
    private final Map<String, Integer> addresses = new HashMap<>();
    private final InstanceMemory memory;
    private TreePMap<ClientId, Published> held = TreePMap.empty();
    private List<Instance> released = new ArrayList<>();
    private int most;
    private int mostBefore;
    private long mostSinceMillis;
    private long latestMillis;
    private long intervalMillis;
    private long pausedMillis;

    /** Null unless protection is active. */
    @Nullable
    Active active;

    /** This service's share of the node's total of lost instances. */
    int counted;

    /** This service's share of the node's total of retained instances. */
    int countedHeld;

    /** Active protection. {@code recoveredMillis} is when losses fell to the threshold; null while they exceed it. */
    static final class Active {
        final long beganMillis;
        final long beganWallMillis;

        @Nullable
        Long recoveredMillis;

        Active(long beganMillis, long beganWallMillis) {
            this.beganMillis = beganMillis;
            this.beganWallMillis = beganWallMillis;
        }
    }

    ServiceLosses(Map<ClientId, Published> published, InstanceMemory memory, long nowMillis) {
        this.memory = memory;
        published.forEach((client, each) -> count(client, each.publication()));
        most = living.size();
        mostSinceMillis = nowMillis;
        latestMillis = nowMillis;
    }

    /** Returns whether a publication counts as live. */
    static boolean isLive(ClientId client, Publication publication) {
        return publication.instances().get(0).instance().healthy() || !HeartbeatIds.isBeat(client);
    }

    /** Returns the longest heartbeat interval among the clients lost so far; 0 if all of them were connections. */
    long intervalMillis() {
        return intervalMillis;
    }

    /**
     * Returns the service's size before the losses: its peak over the last one or two windows. Using the peak keeps
     * deregistrations from inflating the lost share.
     */
    int had(long nowMillis, long windowMillis) {
        if (nowMillis - mostSinceMillis > windowMillis) {
            mostBefore = nowMillis - mostSinceMillis > 2 * windowMillis ? 0 : most;
            most = living.size();
            mostSinceMillis = nowMillis;
        }
        return Math.max(Math.max(most, mostBefore), lost() + living());
    }

    int living() {
        return living.size();
    }

    int lost() {
        return lostBy.size();
    }

    int addresses() {
        return addresses.size();
    }

    /** Returns the retained publications; empty unless protection is active. */
    TreePMap<ClientId, Published> held() {
        return active == null ? TreePMap.empty() : held;
    }

    /** Records a publication. Its instances are no longer lost. */
    void publishes(ClientId client, @Nullable Publication before, Publication now) {
        count(client, now);
        if (before != null) {
            uncount(client, before);
        }
        most = Math.max(most, living.size());
        drop(client);
        Map<ClientId, Set<InstanceKey>> returned = new LinkedHashMap<>();
        for (InstanceBytes instance : now.instances()) {
            InstanceKey key = instance.instance().key();
            ClientId by = lostBy.get(key);
            if (by != null) {
                returned.computeIfAbsent(by, each -> new LinkedHashSet<>()).add(key);
            }
        }
        returned.forEach(this::strip);
    }

    /** Records a deregistration. That of an unhealthy heartbeat client releases its address, whoever lost it. */
    void leaves(ClientId client, Publication before) {
        uncount(client, before);
        if (!isLive(client, before)) {
            Instance instance = before.instances().get(0).instance();
            forget(instance.ip(), instance.port());
        }
    }

    /**
     * Records a lost client.
     *
     * @param room how many more instances may be tracked
     * @return true if all its instances are now tracked as lost: they fit, and no other client publishes them
     */
    boolean loses(ClientId client, Published before, Cause cause, long nowMillis, int room) {
        if (!isLive(client, before.publication())) {
            return losses.containsKey(client);
        }
        latestMillis = nowMillis;
        if (HeartbeatIds.isBeat(client)) {
            Instance instance = before.publication().instances().get(0).instance();
            intervalMillis = Math.max(intervalMillis, PreservedMetadata.intervalMillis(instance.metadata()));
        }
        Set<InstanceKey> gone = uncount(client, before.publication());
        if (gone.isEmpty() || gone.size() > room) {
            return false;
        }
        Published left = without(before, key -> !gone.contains(key));
        boolean whole = left.publication().size() == before.publication().size();
        Published kept = whole ? before : left;
        Loss loss = new Loss(kept, address(client, before.publication()), cause, nowMillis + pausedMillis);
        gone.forEach(key -> lostBy.put(key, client));
        remember(client, loss);
        addresses.merge(loss.address(), 1, Integer::sum);
        if (active != null) {
            held = held.plus(client, kept);
        }
        while (lostBy.size() > Math.max(most, mostBefore)) {
            drop(losses.keySet().iterator().next());
            whole = false;
        }
        return whole;
    }

    /** Starts protection and retains all lost instances. */
    void hold(Active begun) {
        active = begun;
        for (Map.Entry<ClientId, Loss> each : losses.entrySet()) {
            held = held.plus(each.getKey(), each.getValue().published());
        }
    }

    /** Makes the losses so far older by a time that the clock has left out. */
    void paused(long millis) {
        pausedMillis += millis;
    }

    void forgetBefore(long millis) {
        Iterator<Map.Entry<ClientId, Loss>> eldest = losses.entrySet().iterator();
        List<ClientId> old = new ArrayList<>();
        while (eldest.hasNext()) {
            Map.Entry<ClientId, Loss> each = eldest.next();
            if (each.getValue().atMillis() >= millis + pausedMillis) {
                break;
            }
            old.add(each.getKey());
        }
        old.forEach(this::drop);
    }

    /** Returns when the last client was lost, even if other clients still publish its instances. */
    long latestMillis() {
        return latestMillis;
    }

    /** Drops a lost address in all clusters and returns whether it was lost. */
    boolean forget(String ip, int port) {
        boolean was = false;
        Map.Entry<InstanceKey, ClientId> next = lostBy.ceilingEntry(new InstanceKey(ip, port, ""));
        while (next != null && next.getKey().ip().equals(ip) && next.getKey().port() == port) {
            strip(next.getValue(), Set.of(next.getKey()));
            was = true;
            next = lostBy.higherEntry(next.getKey());
        }
        return was;
    }

    /** Returns the instances released during protection since the last call. */
    List<Instance> takeReleased() {
        if (released.isEmpty()) {
            return List.of();
        }
        List<Instance> taken = released;
        released = new ArrayList<>();
        return taken;
    }

    /** Returns whether an address is lost in any cluster. */
    boolean isLost(String ip, int port) {
        InstanceKey next = lostBy.ceilingKey(new InstanceKey(ip, port, ""));
        return next != null && next.ip().equals(ip) && next.port() == port;
    }

    /** Visits the lost instances, oldest first. */
    void forEachLost(BiConsumer<Instance, Cause> each) {
        for (Loss loss : losses.values()) {
            for (InstanceBytes instance : loss.published().publication().instances()) {
                each.accept(instance.instance(), loss.cause());
            }
        }
    }

    private void count(ClientId client, Publication publication) {
        if (!isLive(client, publication)) {
            return;
        }
        for (InstanceBytes instance : publication.instances()) {
            living.merge(instance.instance().key(), 1, Integer::sum);
        }
    }

    /** Returns the instances that have no publisher left. */
    private Set<InstanceKey> uncount(ClientId client, Publication publication) {
        if (!isLive(client, publication)) {
            return Set.of();
        }
        Set<InstanceKey> gone = new LinkedHashSet<>();
        for (InstanceBytes instance : publication.instances()) {
            InstanceKey key = instance.instance().key();
            if (living.computeIfPresent(key, (k, count) -> count == 1 ? null : count - 1) == null) {
                gone.add(key);
            }
        }
        return gone;
    }

    private void strip(ClientId client, Set<InstanceKey> keys) {
        Loss loss = losses.get(client);
        if (loss == null) {
            throw new IllegalStateException("no loss recorded for client " + client + ": " + keys);
        }
        // A batch from another server version may repeat an address, so comparing sizes is not enough.
        if (loss.published().publication().instances().stream()
                .allMatch(instance -> keys.contains(instance.instance().key()))) {
            drop(client);
            return;
        }
        for (InstanceBytes instance : loss.published().publication().instances()) {
            if (keys.contains(instance.instance().key())) {
                forget(instance.instance());
            }
        }
        Published left = without(loss.published(), keys::contains);
        remember(client, new Loss(left, loss.address(), loss.cause(), loss.atMillis()));
        if (active != null) {
            held = held.plus(client, left);
        }
    }

    private void remember(ClientId client, Loss loss) {
        memory.add(loss.published().publication());
        Loss before = losses.put(client, loss);
        if (before != null) {
            memory.remove(before.published().publication());
        }
    }

    /** Releases the memory of the lost instances. Call when this object is given up. */
    void close() {
        losses.values().forEach(loss -> memory.remove(loss.published().publication()));
        losses.clear();
    }

    private void forget(Instance instance) {
        lostBy.remove(instance.key());
        // A live publication replaces the retained one.
        if (active != null && !living.containsKey(instance.key())) {
            released.add(instance);
        }
    }

    private void drop(ClientId client) {
        Loss loss = losses.remove(client);
        if (loss == null) {
            return;
        }
        for (InstanceBytes instance : loss.published().publication().instances()) {
            forget(instance.instance());
        }
        memory.remove(loss.published().publication());
        addresses.computeIfPresent(loss.address(), (address, count) -> count == 1 ? null : count - 1);
        held = held.minus(client);
    }

    private static Published without(Published published, Predicate<InstanceKey> unwanted) {
        List<InstanceBytes> left = published.publication().instances().stream()
                .filter(instance -> !unwanted.test(instance.instance().key()))
                .toList();
        return new Published(published.version(), Publication.of(left));
    }

    /** Returns the IP address that all the client's instances share, or else the address of its connection. */
    private static String address(ClientId client, Publication publication) {
        String ip = publication.instances().get(0).instance().ip();
        for (InstanceBytes instance : publication.instances()) {
            if (!instance.instance().ip().equals(ip)) {
                return ConnectionIds.address(client);
            }
        }
        return ip;
    }
}
