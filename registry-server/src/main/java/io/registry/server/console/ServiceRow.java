package io.registry.server.console;

import io.registry.api.model.Instance;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.persistent.ServiceMetadata;
import io.registry.server.core.service.ServiceView;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A service in a list.
 *
 * @param serving the instances that are healthy and enabled
 * @param mirrored the copies of instances that are registered in another registry; null if there are none
 * @param metadata null if it has none
 */
record ServiceRow(
        ServiceName service,
        boolean ephemeral,
        int instances,
        int serving,
        int unhealthy,
        int disabled,
        @Nullable Integer mirrored,
        @Nullable Map<String, String> metadata) {

    static ServiceRow of(ServiceView view) {
        int unhealthy = 0;
        int disabled = 0;
        int mirrored = 0;
        for (Instance instance : view.instances()) {
            mirrored += MirrorIds.isCopy(instance) ? 1 : 0;
            disabled += instance.enabled() ? 0 : 1;
            unhealthy += instance.enabled() && !instance.healthy() ? 1 : 0;
        }
        ServiceMetadata settings = view.metadata();
        return new ServiceRow(
                ServiceName.of(view.key()),
                view.ephemeral(),
                view.size(),
                view.size() - unhealthy - disabled,
                unhealthy,
                disabled,
                mirrored == 0 ? null : mirrored,
                settings == null || settings.metadata().isEmpty() ? null : settings.metadata());
    }

    ServiceRow withoutMetadata() {
        return new ServiceRow(service, ephemeral, instances, serving, unhealthy, disabled, mirrored, null);
    }
}
