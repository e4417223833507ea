package io.registry.client.redo;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.client.grpc.GrpcConnection;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.BatchInstanceRequest;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.RequestPayload;
import io.registry.proto.payload.WireInstance;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A connection's registrations for one service. The protocol allows one instance or one batch per connection and
 * service, so all owners' instances are sent together.
 *
 * <p>A server may retain a closed connection's instances for a grace period. Instances deregistered since then are
 * deregistered one by one on the next connection. This must precede any registration, because a later deregistration
 * would apply to the new connection's instances.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class PublicationEntry extends RedoEntry {

    /** The most leftover instances that may delay a registration. If there are more, they expire on the server. */
    private static final int WAITED_FOR_MAX = 16;

    private final ServiceKey service;

    /** The desired instances by owner. The inner maps are never modified. */
    private Map<Object, Map<InstanceKey, Instance>> owners = new LinkedHashMap<>();

    /** A copy of the keys of {@link #owners} for other threads. */
    private volatile Set<Object> wantedBy = Set.of();

    /** The content of the last request. */
    private Map<Object, Map<InstanceKey, Instance>> sent = Map.of();

    /** The content of the last request, minus later deregistrations. */
    private Map<Object, Map<InstanceKey, Instance>> sentAndWanted = new LinkedHashMap<>();

    /** Which instances of which owners were registered since the last request. Its rejection leaves them alone. */
    private final Set<Map.Entry<Object, InstanceKey>> newer = new HashSet<>();

    /** The owners that have replaced all their instances since the last request. */
    private final Set<Object> replaced = new HashSet<>();

    /** The last acknowledged content. */
    private Map<Object, Map<InstanceKey, Instance>> lastAcknowledged = Map.of();

    /** The state to revert to if a change is rejected. */
    private Map<Object, Map<InstanceKey, Instance>> before = new LinkedHashMap<>();

    private @Nullable Instance last;

    /** The instances that a server may list, from any connection. Replaced, never modified. */
    private Map<InstanceKey, Instance> listed = Map.of();

    /** The instances that a server may have listed before the last request. */
    private Map<InstanceKey, Instance> listedBefore = Map.of();

    /** The last connection on which a registration may have taken effect. */
    private @Nullable GrpcConnection publishedOn;

    /** The earlier connection's instance that the last request deregistered, or null. */
    private @Nullable Instance leftOver;

    public PublicationEntry(ServiceKey service) {
        this.service = service;
    }

    /**
     * Adds instances to an owner's desired ones.
     *
     * @param replace whether they replace the owner's other instances
     */
    public void put(Object owner, List<Instance> instances, boolean replace) {
        if (!isAwaited()) {
            // A registration whose caller timed out must still be retried.
            before = new LinkedHashMap<>(owners);
        }
        if (replace) {
            owners.remove(owner);
            replaced.add(owner);
        } else {
            instances.forEach(instance -> newer.add(Map.entry(owner, instance.key())));
        }
        add(owners, owner, instances);
    }

    public @Nullable Instance desired(Object owner, InstanceKey instance) {
        return owners.getOrDefault(owner, Map.of()).get(instance);
    }

    /** Returns the action that protects the last {@link #put} from a revert, for when its caller stops waiting. */
    public Runnable keeper(Object owner, List<Instance> instances) {
        long version = wanted;
        return () -> {
            Map<InstanceKey, Instance> now = owners.getOrDefault(owner, Map.of());
            List<Instance> stillWanted = instances.stream()
                    .filter(instance -> now.containsKey(instance.key()))
                    .toList();
            add(before, owner, stillWanted);
            if (sentVersion < version) {
                // The response to an older request makes this the state to revert to.
                add(sentAndWanted, owner, stillWanted);
            }
        };
    }

    private static void add(Map<Object, Map<InstanceKey, Instance>> state, Object owner, List<Instance> instances) {
        Map<InstanceKey, Instance> next = new LinkedHashMap<>(state.getOrDefault(owner, Map.of()));
        instances.forEach(instance -> next.put(instance.key(), instance));
        if (!next.isEmpty()) {
            state.put(owner, next);
        }
    }

    /** Removes some of an owner's instances. A rejection never restores them. */
    public void withdraw(Object owner, Collection<InstanceKey> instances) {
        instances.forEach(instance -> newer.remove(Map.entry(owner, instance)));
        for (Map<Object, Map<InstanceKey, Instance>> each : List.of(owners, sentAndWanted, before)) {
            each.computeIfPresent(owner, (key, all) -> {
                if (all.size() == 1 && instances.containsAll(all.keySet())) {
                    return null;
                }
                Map<InstanceKey, Instance> left = new LinkedHashMap<>(all);
                left.keySet().removeAll(instances);
                return left.isEmpty() ? null : left;
            });
        }
    }

    /** Removes all of an owner's instances. */
    public void withdraw(Object owner) {
        owners.remove(owner);
        sentAndWanted.remove(owner);
        before.remove(owner);
    }

    @Override
    public String subject() {
        return "registration " + service.groupedName();
    }

    @Override
    int order() {
        return 0;
    }

    @Override
    void changed() {
        super.changed();
        wantedBy = Set.copyOf(owners.keySet());
    }

    @Override
    public boolean isWantedBy(Object owner) {
        return wantedBy.contains(owner);
    }

    @Override
    boolean unwanted() {
        return owners.isEmpty();
    }

    @Override
    RequestPayload request() {
        sent = new LinkedHashMap<>(owners);
        sentAndWanted = new LinkedHashMap<>(owners);
        newer.clear();
        replaced.clear();
        Map<InstanceKey, Instance> all = all(owners);
        listedBefore = listed;
        leftOver = publishedOn == sentOn || listed.isEmpty() ? null : leftOver(all);
        if (leftOver != null) {
            return request(InstanceRequest.DEREGISTER, leftOver);
        }
        if (!all.isEmpty()) {
            publishedOn = sentOn;
            listed = union(listed, all);
        }
        if (all.size() > 1) {
            return new BatchInstanceRequest(
                    service.namespace(),
                    service.name(),
                    service.group(),
                    BatchInstanceRequest.BATCH_REGISTER,
                    all.values().stream().map(PublicationEntry::onWire).toList());
        }
        boolean register = !all.isEmpty();
        if (register) {
            last = all.values().iterator().next();
        }
        // The protocol requires an instance in a deregistration, but any instance will do.
        Instance named = last == null ? Instance.of("0.0.0.0", 0) : last;
        return request(register ? InstanceRequest.REGISTER : InstanceRequest.DEREGISTER, named);
    }

    private InstanceRequest request(String operation, Instance instance) {
        return new InstanceRequest(service.namespace(), service.name(), service.group(), operation, onWire(instance));
    }

    private static Map<InstanceKey, Instance> all(Map<Object, Map<InstanceKey, Instance>> owners) {
        if (owners.size() <= 1) {
            return owners.isEmpty() ? Map.of() : owners.values().iterator().next();
        }
        Map<InstanceKey, Instance> all = new LinkedHashMap<>();
        owners.values().forEach(all::putAll);
        return all;
    }

    private static Map<InstanceKey, Instance> union(
            Map<InstanceKey, Instance> older, Map<InstanceKey, Instance> newer) {
        if (older.isEmpty()) {
            return newer;
        }
        Map<InstanceKey, Instance> both = new LinkedHashMap<>(older);
        both.putAll(newer);
        return both;
    }

    /** Returns an instance that a server may still list although its address was deregistered, or null. */
    private @Nullable Instance leftOver(Map<InstanceKey, Instance> wanted) {
        Set<String> addresses = new HashSet<>();
        wanted.values().forEach(instance -> addresses.add(instance.address()));
        List<Instance> all = listed.values().stream()
                .filter(instance -> !addresses.contains(instance.address()))
                .toList();
        return all.isEmpty() || (!wanted.isEmpty() && all.size() > WAITED_FOR_MAX) ? null : all.get(0);
    }

    @Override
    boolean outlivesItsConnection() {
        return !listed.isEmpty();
    }

    @Override
    boolean wasStep() {
        if (leftOver == null) {
            return false;
        }
        listed = new LinkedHashMap<>(listed);
        listed.remove(leftOver.key());
        listedBefore = listed;
        leftOver = null;
        return !listed.isEmpty() || !sent.isEmpty();
    }

    @Override
    void untaken() {
        listed = listedBefore;
        if (sentOn == null) {
            publishedOn = null;
        }
    }

    @Override
    void accepted(GrpcConnection connection, Envelope answer) {
        lastAcknowledged = sent;
        listed = all(sent);
        stays();
    }

    @Override
    void stays() {
        before = new LinkedHashMap<>(sentAndWanted);
    }

    @Override
    boolean revert() {
        Set<Object> asked = new LinkedHashSet<>(before.keySet());
        asked.addAll(sentAndWanted.keySet());
        asked.removeAll(replaced);
        Map<Object, Map<InstanceKey, Instance>> next = new LinkedHashMap<>(owners);
        for (Object owner : asked) {
            Map<InstanceKey, Instance> kept = new LinkedHashMap<>(before.getOrDefault(owner, Map.of()));
            owners.getOrDefault(owner, Map.of()).forEach((key, instance) -> {
                // Keep a newer change, which the server has not answered yet.
                if (newer.contains(Map.entry(owner, key))) {
                    kept.put(key, instance);
                }
            });
            if (kept.isEmpty()) {
                next.remove(owner);
            } else {
                next.put(owner, kept);
            }
        }
        boolean reverted = !next.equals(owners);
        owners = next;
        return reverted;
    }

    @Override
    boolean isAcknowledged() {
        return owners.equals(lastAcknowledged);
    }

    public static WireInstance onWire(Instance instance) {
        return new WireInstance(
                instance.id().isEmpty() ? null : instance.id(),
                instance.ip(),
                instance.port(),
                instance.weight(),
                instance.healthy(),
                instance.enabled(),
                instance.ephemeral(),
                instance.cluster(),
                null,
                instance.metadata());
    }
}
