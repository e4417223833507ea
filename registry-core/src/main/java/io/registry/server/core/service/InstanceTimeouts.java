package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Timeouts;
import io.registry.distro.port.HeartbeatPolicy;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import io.registry.server.core.persistent.Switches;
import java.util.Map;

/**
 * Reads the timeouts of a heartbeat instance from its metadata, with overrides applied. They are the same on its owner
 * and on the members that list it as an orphan.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class InstanceTimeouts implements HeartbeatPolicy<ClientData> {

    private final ServiceManager services;
    private final Switches switches;

    public InstanceTimeouts(ServiceManager services, Switches switches) {
        this.services = services;
        this.switches = switches;
    }

    @Override
    public Timeouts timeouts(ClientData data) {
        Map.Entry<ServiceKey, Publication> only = data.publications().firstEntry();
        if (only == null) {
            return Timeouts.DEFAULT;
        }
        Instance registered = only.getValue().instances().get(0).instance();
        Map<String, String> metadata =
                services.viewOrAbsent(only.getKey()).withOverrides(registered).metadata();
        return new Timeouts(
                PreservedMetadata.timeoutMillis(metadata),
                PreservedMetadata.deleteTimeoutMillis(metadata),
                !switches.checkEnabled() || "true".equals(metadata.get(PreservedMetadata.ENABLE_CLIENT_BEAT)));
    }

    @Override
    public ClientData unhealthy(ClientData data) {
        Map.Entry<ServiceKey, Publication> only = data.publications().firstEntry();
        if (only == null) {
            return data;
        }
        Instance registered = only.getValue().instances().get(0).instance();
        return data.with(only.getKey(), InstanceBytes.of(registered.withHealthy(false), only.getKey()));
    }
}
