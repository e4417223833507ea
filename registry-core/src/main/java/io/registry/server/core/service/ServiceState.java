package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Published;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.persistent.PersistentState;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * One revision of a service. It is immutable, so readers never see a mix of two revisions.
 *
 * @param revision from a node-wide counter, so a recreated service never has a lower revision than before
 * @param ephemeral the service's kind; instances of the other kind are hidden
 * @param publications ephemeral publications by client
 * @param held publications retained by mass-loss protection; each is listed in place of its client's unhealthy one
 * @param persistent persistent instances by {@code ip:port}
 * @param stored the service's state in the persistent store
 * @param addressOverrides the index of the overrides in {@code stored}
 * @param drains all drains in force, or none if they cover nothing here
 * @param routing the traffic rule in force
 * @param leftOnPurpose whether the last removed instance was deregistered rather than lost
 */
record ServiceState(
        long revision,
        boolean ephemeral,
        TreePMap<ClientId, Published> publications,
        TreePMap<ClientId, Published> held,
        TreePMap<String, InstanceBytes> persistent,
        PersistentState.Service stored,
        AddressOverrides addressOverrides,
        Drains drains,
        Routing routing,
        boolean leftOnPurpose) {

    /** Returns a copy with other ephemeral instances. Keep the revision only if readers see no difference. */
    ServiceState withEphemeral(
            long revision,
            TreePMap<ClientId, Published> publications,
            TreePMap<ClientId, Published> held,
            boolean leftOnPurpose) {
        boolean kind = kind(stored, publications, ephemeral);
        return new ServiceState(
                revision,
                kind,
                publications,
                held,
                persistent,
                stored,
                addressOverrides,
                drains,
                routing,
                leftOnPurpose);
    }

    /** Keep the revision only if readers see no difference. */
    ServiceState withDrains(long revision, Drains drains) {
        return new ServiceState(
                revision,
                ephemeral,
                publications,
                held,
                persistent,
                stored,
                addressOverrides,
                drains,
                routing,
                leftOnPurpose);
    }

    /** Keep the revision only if readers see no difference. */
    ServiceState withRouting(long revision, Routing routing) {
        return new ServiceState(
                revision,
                ephemeral,
                publications,
                held,
                persistent,
                stored,
                addressOverrides,
                drains,
                routing,
                leftOnPurpose);
    }

    /** Applies the service's overrides to an instance. */
    Instance overridden(Instance registered) {
        return stored.withOverrides(registered, addressOverrides.of(registered));
    }

    /** Applies the service's overrides, the drains and its {@link Sickness} to an instance. */
    Instance shown(Instance registered) {
        return Sickness.shown(registered, drains.applyTo(overridden(registered)));
    }

    /** Tests the visible instances with their overrides, without building a view. */
    boolean anyOverridden(Predicate<Instance> test) {
        return anyMatch(instance -> test.test(overridden(instance)));
    }

    /** Returns the instances that are listed only because mass-loss protection retains them. */
    Set<InstanceKey> retained() {
        if (!ephemeral || held.isEmpty()) {
            return Set.of();
        }
        Set<InstanceKey> keys = new HashSet<>();
        held.values()
                .forEach(each -> each.publication()
                        .instances()
                        .forEach(one -> keys.add(one.instance().key())));
        return keys;
    }

    /** Returns whether a list with so many healthy instances shows all as healthy. */
    boolean reachesThreshold(int healthy, int instances) {
        ServiceMetadata metadata = stored.metadata();
        // Float precision matches Nacos. A service without metadata has no protection threshold.
        return metadata != null
                && instances > 0
                && metadata.protectThreshold() >= 0
                && (float) healthy / instances <= metadata.protectThreshold();
    }

    /** Tests the visible instances as they were registered, without building a view. */
    boolean anyMatch(Predicate<Instance> test) {
        return ephemeral
                ? anyPublished(publications, test) || anyPublished(held, test)
                : any(persistent.values(), test);
    }

    private static boolean anyPublished(Map<ClientId, Published> publications, Predicate<Instance> test) {
        if (publications.isEmpty()) {
            return false;
        }
        for (Published published : publications.values()) {
            if (any(published.publication().instances(), test)) {
                return true;
            }
        }
        return false;
    }

    private static boolean any(Collection<InstanceBytes> instances, Predicate<Instance> test) {
        for (InstanceBytes each : instances) {
            if (test.test(each.instance())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if the service is ephemeral. Persistent state takes precedence over publications, so members agree
     * whichever they receive first.
     *
     * @param before the previous kind, used if neither decides
     */
    static boolean kind(PersistentState.Service stored, TreePMap<ClientId, Published> publications, boolean before) {
        if (!stored.instances().isEmpty()) {
            return false;
        }
        ServiceMetadata metadata = stored.metadata();
        return metadata == null ? before || !publications.isEmpty() : metadata.ephemeral();
    }

    /** Returns whether the service has visible instances. */
    boolean hasInstances() {
        return ephemeral ? !publications.isEmpty() || !held.isEmpty() : !persistent.isEmpty();
    }

    /** Returns whether the service has no instances at all, visible or hidden. */
    boolean isBare() {
        return publications.isEmpty() && held.isEmpty() && persistent.isEmpty();
    }

    /** Returns the ephemeral publications that are hidden because the service is persistent. */
    TreePMap<ClientId, Published> hidden() {
        return ephemeral ? TreePMap.empty() : publications;
    }
}
