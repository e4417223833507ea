package io.registry.server.console;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.outage.Outage;
import io.registry.server.core.outage.Outages;
import io.registry.server.core.service.ServiceView;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A service in a list.
 *
 * @param serving the instances that are healthy and enabled, and have a weight
 * @param disabled also counts healthy instances with weight 0
 * @param mirrored the copies of instances that are registered in another registry; null if there are none
 * @param metadata null if it has none
 * @param outage null unless it has subscribers and no serving instance
 * @param application null unless it is a Dubbo interface whose instances all name the same one
 * @param avoided those of the serving instances that consumers avoid; null if there are none, and outside the catalog
 * @param retained those of the serving instances that are lost, and kept by mass-loss protection; null if there are none
 * @param addresses the first that a search by address has found; null for another search
 */
record ServiceRow(
        ServiceName service,
        boolean ephemeral,
        int instances,
        int serving,
        int unhealthy,
        int disabled,
        @Nullable Integer mirrored,
        @Nullable Map<String, String> metadata,
        @Nullable Down outage,
        @Nullable String application,
        @Nullable Integer avoided,
        @Nullable Integer retained,
        @Nullable List<String> addresses) {

    record Down(long sinceMillis, int subscriptions) {}

    /** The first that applies, in this order. */
    enum State {
        DOWN,
        EMPTY,
        NONE_SERVING,
        PARTLY_SERVING,
        SERVING;

        String externalName() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static ServiceRow of(ServiceView view, Outages outages) {
        int unhealthy = 0;
        int serving = 0;
        int mirrored = 0;
        int retained = 0;
        Set<InstanceKey> lost = view.retained();
        for (Instance instance : view.instances()) {
            mirrored += MirrorIds.isCopy(instance) ? 1 : 0;
            serving += ServiceView.takesTraffic(instance) ? 1 : 0;
            retained += !lost.isEmpty() && ServiceView.takesTraffic(instance) && lost.contains(instance.key()) ? 1 : 0;
            unhealthy += instance.enabled() && !instance.healthy() ? 1 : 0;
        }
        // The view is up to a round ahead of the outages.
        Outage outage = serving > 0 ? null : outages.current().get(view.key());
        ServiceMetadata settings = view.metadata();
        Set<String> applications = ApplicationCatalog.ofInterface(view);
        return new ServiceRow(
                ServiceName.of(view.key()),
                view.ephemeral(),
                view.size(),
                serving,
                unhealthy,
                view.size() - serving - unhealthy,
                mirrored == 0 ? null : mirrored,
                settings == null || settings.metadata().isEmpty() ? null : settings.metadata(),
                outage == null ? null : new Down(outage.sinceMillis(), outage.subscriptions()),
                applications.size() == 1 ? applications.iterator().next() : null,
                null,
                retained == 0 ? null : retained,
                null);
    }

    State state() {
        if (outage != null) {
            return State.DOWN;
        }
        if (serving == 0) {
            return instances == 0 ? State.EMPTY : State.NONE_SERVING;
        }
        return serving < instances || avoided != null || retained != null ? State.PARTLY_SERVING : State.SERVING;
    }

    ServiceRow withoutMetadata() {
        return with(null, avoided, addresses);
    }

    ServiceRow withAvoided(int count) {
        return count == 0 ? this : with(metadata, count, addresses);
    }

    ServiceRow withAddresses(@Nullable List<String> found) {
        return found == null ? this : with(metadata, avoided, found);
    }

    private ServiceRow with(
            @Nullable Map<String, String> pairs, @Nullable Integer count, @Nullable List<String> found) {
        return new ServiceRow(
                service,
                ephemeral,
                instances,
                serving,
                unhealthy,
                disabled,
                mirrored,
                pairs,
                outage,
                application,
                count,
                retained,
                found);
    }
}
