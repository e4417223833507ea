package io.registry.server.eureka;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds Eureka's registrations by application and id in the current views of the services, where the core knows them by
 * service and address. The indexes only save scans: every use compares them with the current revision.
 *
 * <p><b>Threading</b>: any thread.
 */
final class Registrations {

    private record Index(long revision, Map<String, List<Registration>> byId) {}

    private final Discovery discovery;

    /** The services of an application that had registrations at the last scan. The key's name is the application. */
    private final Map<ServiceKey, List<ServiceKey>> services = new ConcurrentHashMap<>();

    private final Map<ServiceKey, Index> indexes = new ConcurrentHashMap<>();
    private final Sweep sweep;

    Registrations(Discovery discovery, RegistryLoop loop) {
        this.discovery = discovery;
        this.sweep = new Sweep(loop, this::forgetEmptyServices, () -> services.isEmpty() && indexes.isEmpty());
    }

    /** Returns the newest registration of an id, or null. It needs no scan if the id is known. */
    @Nullable
    Registration find(Scope scope, String application, String id) {
        List<Registration> found = in(services.getOrDefault(scope.service(application), List.of()), id);
        if (found.isEmpty()) {
            found = all(scope, application, id);
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns the registrations of an id, the newest first. There are several only after concurrent writes. */
    List<Registration> all(Scope scope, String application, String id) {
        List<ServiceKey> keys = scope.services(discovery, application).stream()
                .filter(view -> !index(view).isEmpty())
                .map(ServiceView::key)
                .toList();
        if (!keys.isEmpty()) {
            services.put(scope.service(application), keys);
            sweep.schedule();
        }
        return in(keys, id);
    }

    private List<Registration> in(List<ServiceKey> keys, String id) {
        List<Registration> found = new ArrayList<>(1);
        for (ServiceKey key : keys) {
            ServiceView view = discovery.service(key);
            if (view != null) {
                found.addAll(index(view).getOrDefault(id, List.of()));
            }
        }
        found.sort((first, second) -> Long.compare(second.dirty(), first.dirty()));
        return found;
    }

    private Map<String, List<Registration>> index(ServiceView view) {
        Index index = indexes.get(view.key());
        if (index == null || index.revision() != view.revision()) {
            Map<String, List<Registration>> byId = view.eurekaInstances().stream()
                    .map(instance -> new Registration(view.key(), instance))
                    .collect(Collectors.groupingBy(each -> each.instance().id()));
            index = new Index(view.revision(), byId);
            indexes.put(view.key(), index);
            sweep.schedule();
        }
        return index.byId();
    }

    private void forgetEmptyServices() {
        indexes.keySet().removeIf(this::isEmpty);
        services.values().removeIf(keys -> keys.stream().allMatch(this::isEmpty));
    }

    private boolean isEmpty(ServiceKey key) {
        ServiceView view = discovery.service(key);
        return view == null || !view.hasInstances();
    }
}
