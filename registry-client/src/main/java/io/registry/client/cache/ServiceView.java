package io.registry.client.cache;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceInfo;
import io.registry.client.server.ListSource;
import io.registry.proto.payload.HostList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a service.
 *
 * <p><b>Threading</b>: immutable.
 */
public final class ServiceView {

    private final ServiceInfo info;
    private final HostList hosts;
    private final @Nullable ListSource source;
    private final Selected selected;

    ServiceView(ServiceInfo info, HostList hosts, @Nullable ListSource source, @Nullable Selected earlier) {
        this.info = info;
        this.hosts = hosts;
        this.source = source;
        this.selected = earlier == null ? new Selected(hosts.instances()) : earlier;
    }

    public ServiceInfo info() {
        return info;
    }

    /** Returns its instances; unmodifiable. */
    public List<Instance> instances() {
        return hosts.instances();
    }

    /** Whether the view came from a server rather than the disk cache. */
    public boolean fromServer() {
        return source != null;
    }

    public Selected selected() {
        return selected;
    }

    HostList hosts() {
        return hosts;
    }

    @Nullable
    ListSource source() {
        return source;
    }
}
