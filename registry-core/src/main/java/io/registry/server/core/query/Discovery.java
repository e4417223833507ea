package io.registry.server.core.query;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.service.Drains;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServicePayload;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Zones;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * All that an adapter needs to answer a consumer, and nothing that changes state. Lists of services are in the order of
 * their keys, so that paging is stable.
 *
 * <p><b>Threading</b>: any thread; never blocks. A list sees each service as it is when the list reaches it.
 */
public final class Discovery {

    /** Why a consumer is refused while the node {@link #awaitsProviders}. */
    public static final String PROVIDERS_RETURN =
            "providers are registering again after a restore, please try again later!";

    private final ServiceManager services;
    private final ReferenceTime time;
    private final Readiness readiness;

    public Discovery(ServiceManager services, ReferenceTime time, Readiness readiness) {
        this.services = services;
        this.time = time;
        this.readiness = readiness;
    }

    /** Returns whether consumers may be answered now. Otherwise a service or an instance may only seem absent. */
    public boolean isReady() {
        return readiness.isAnswering() && readiness.statusForCalls().equals("UP");
    }

    /** Returns whether a service may only seem empty or absent, because its providers are returning after a restore. */
    public boolean awaitsProviders() {
        return readiness.awaitsProviders();
    }

    /** Call before a consumer is told which services exist. Throws while the node {@link #awaitsProviders}. */
    public void requireAllServices() {
        if (awaitsProviders()) {
            // Clients take NOT_READY for a broken connection, which would also hold up their registrations.
            throw new RegistryException(ErrorCode.OVERLOADED, PROVIDERS_RETURN);
        }
    }

    /** Returns false if the list is empty while the node {@link #awaitsProviders}. */
    public boolean isKnown(ServiceKey key, Selection selection) {
        return !awaitsProviders() || payload(key, selection).count() > 0;
    }

    /** Call before a consumer is given a list. Throws unless it {@link #isKnown}. */
    public void requireKnown(ServiceKey key, Selection selection) {
        if (!isKnown(key, selection)) {
            requireAllServices();
        }
    }

    /** Returns the services of a namespace, or of all namespaces if it is null. */
    public List<ServiceView> services(@Nullable String namespace) {
        List<ServiceView> views = new ArrayList<>();
        for (ServiceKey key : keys(namespace)) {
            ServiceView view = services.view(key);
            if (view != null) {
                views.add(view);
            }
        }
        return views;
    }

    /** Returns the index of the zones. Each change of them makes a new one. */
    public Zones zones() {
        return services.zones();
    }

    /** Returns the zones and traffic rules. */
    public Traffic traffic() {
        return services.traffic();
    }

    /** Returns a live view of the keys of the {@link #services}, which is much cheaper to walk. */
    public SortedSet<ServiceKey> keys(@Nullable String namespace) {
        return Collections.unmodifiableSortedSet(
                namespace == null
                        ? services.services()
                        : services.services(namespace).navigableKeySet());
    }

    public int serviceCount(String namespace) {
        return services.serviceCount(namespace);
    }

    /** Returns the sum of {@link ServiceView#size} in a namespace. */
    public int listedCount(String namespace) {
        return services.listedCount(namespace);
    }

    /** Returns a live view of the keys of a group's services. */
    public Collection<ServiceKey> keys(String namespace, String group) {
        return Collections.unmodifiableCollection(
                services.services(namespace, group).keySet());
    }

    /** Returns a number that grows after a service has been added to any of the {@link #keys} or removed from them. */
    public long keysRevision() {
        return services.keysRevision();
    }

    /** Returns whether a service exists, without building its view. */
    public boolean exists(ServiceKey key) {
        return services.revision(key) != 0;
    }

    /** Returns a service, or null if it does not exist. */
    public @Nullable ServiceView service(ServiceKey key) {
        return services.view(key);
    }

    /** Returns a service, which is empty if it does not exist. */
    public ServiceView serviceOrAbsent(ServiceKey key) {
        return services.viewOrAbsent(key);
    }

    /** Returns the selected instances as consumers see them: after overrides, drains and the protection threshold. */
    public List<Instance> instances(ServiceKey key, Selection selection) {
        return payload(key, selection).snapshot().instances().stream()
                .map(InstanceBytes::instance)
                .toList();
    }

    /** Returns the same {@link #instances} as JSON that all callers share. */
    public ServicePayload payload(ServiceKey key, Selection selection) {
        return services.viewOrAbsent(key).payload(selection);
    }

    /** Returns the {@link #payload} with the time by which clients order their lists. */
    public ServiceAnswer answer(ServiceKey key, Selection selection) {
        return services.viewOrAbsent(key).answer(selection, time);
    }

    public Drains drains() {
        return services.drains();
    }
}
