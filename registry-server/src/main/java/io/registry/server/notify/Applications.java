package io.registry.server.notify;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.Dubbo;
import io.registry.server.diagnostics.ApplicationNames;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows to which Dubbo application a service belongs. Only instances say so, and a service that is down may have none,
 * so the last one that left is remembered.
 *
 * <p>A leader that has started after the last instance left does not know the application, and announces each interface
 * by itself.
 *
 * <p><b>Threading</b>: {@link #onEvent} on the loop, {@link #of} on any thread.
 */
final class Applications {

    /** Beyond this, the service that lost an instance longest ago is forgotten. */
    private static final int SIZE_MAX = 4_096;

    private final Map<ServiceKey, String> last = new ConcurrentHashMap<>();
    private final Set<ServiceKey> oldestFirst = new LinkedHashSet<>();

    void onEvent(RegistryEvent event) {
        if (event instanceof RegistryEvent.InstanceRemoved removed) {
            ServiceKey service = removed.service();
            String application = named(service, removed.instance());
            oldestFirst.remove(service);
            if (application == null) {
                last.remove(service);
                return;
            }
            last.put(service, application);
            oldestFirst.add(service);
            if (oldestFirst.size() > SIZE_MAX) {
                ServiceKey oldest = oldestFirst.iterator().next();
                oldestFirst.remove(oldest);
                last.remove(oldest);
            }
        }
    }

    /** Returns null for a service that is not Dubbo's, or whose instances this member has never seen. */
    @Nullable
    String of(ServiceKey service, List<Instance> instances) {
        return instances.isEmpty() ? last.get(service) : named(service, instances.get(0));
    }

    private static @Nullable String named(ServiceKey service, Instance instance) {
        boolean named = Dubbo.isInterface(service)
                ? !Dubbo.isConsumerRecord(service) && Dubbo.application(service, instance) != null
                : Dubbo.hasRegistered(instance);
        return named ? ApplicationNames.of(service, instance) : null;
    }
}
