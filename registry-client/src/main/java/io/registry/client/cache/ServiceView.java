package io.registry.client.cache;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceInfo;
import io.registry.api.select.WeightedChoice;
import io.registry.client.server.ListSource;
import io.registry.proto.payload.HostList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a service.
 *
 * <p><b>Threading</b>: immutable except for the lazily computed choice. Racing threads compute equal values. Only
 * the client loop uses the mark of an outage.
 */
public final class ServiceView {

    private final ServiceInfo info;
    private final HostList hosts;
    private final @Nullable ListSource source;
    private volatile @Nullable WeightedChoice choice;
    private boolean usedInOutage;

    ServiceView(ServiceInfo info, HostList hosts, @Nullable ListSource source, @Nullable WeightedChoice choice) {
        this.info = info;
        this.hosts = hosts;
        this.source = source;
        this.choice = choice;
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

    /** Records that the application has used this view from disk because no server answered. */
    public void markUsedInOutage() {
        usedInOutage = true;
    }

    /** Whether a server on probation must leave its instances in place. An unused view from disk may be weeks old. */
    boolean isReliedOn() {
        return fromServer() || usedInOutage;
    }

    /** Returns the choice among all usable instances. */
    public WeightedChoice choice() {
        WeightedChoice prepared = choice;
        if (prepared == null) {
            prepared = WeightedChoice.among(hosts.instances());
            choice = prepared;
        }
        return prepared;
    }

    HostList hosts() {
        return hosts;
    }

    @Nullable
    ListSource source() {
        return source;
    }

    @Nullable
    WeightedChoice choiceIfPrepared() {
        return choice;
    }
}
