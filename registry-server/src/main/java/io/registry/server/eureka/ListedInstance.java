package io.registry.server.eureka;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceView;
import io.registry.server.eureka.InstanceInfo.DataCenter;
import io.registry.server.eureka.InstanceInfo.Lease;
import io.registry.server.eureka.InstanceInfo.Port;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An instance of any protocol, as Eureka's clients see it.
 *
 * @param instance with overrides and drains applied
 * @param action what a delta says about it; {@code ADDED} in other lists
 */
record ListedInstance(ServiceKey service, String id, Instance instance, Status status, Action action) {

    enum Action {
        ADDED,
        MODIFIED,
        DELETED
    }

    /** Eureka's default, which nothing reads. */
    private static final int COUNTRY = 1;

    /** Lists a service. Names with a colon or a comma, such as Dubbo's, are no vips: only Eureka's own are shown. */
    static List<ListedInstance> of(ServiceView view) {
        ServiceKey service = view.key();
        boolean isVip = service.name().indexOf(':') < 0 && service.name().indexOf(',') < 0;
        List<ListedInstance> listed = new ArrayList<>();
        for (Instance instance : view.instances()) {
            if (isVip || EurekaMark.isOn(instance)) {
                boolean healthy =
                        instance.healthy() || view.payload(Selection.ALL).reachProtectionThreshold();
                listed.add(of(service, instance, healthy));
            }
        }
        return listed;
    }

    /** {@code healthy} also holds for an unhealthy instance of a service that has reached its protection threshold. */
    static ListedInstance of(ServiceKey service, Instance instance, boolean healthy) {
        return new ListedInstance(service, id(service, instance), instance, status(instance, healthy), Action.ADDED);
    }

    /** The ids that Nacos clients see contain {@code #}, which would end a URL. */
    private static String id(ServiceKey service, Instance instance) {
        if (EurekaMark.isOn(instance)) {
            return instance.id();
        }
        String id = instance.ip() + ":" + service.name() + ":" + instance.port();
        return instance.cluster().equals(Instance.DEFAULT_CLUSTER) ? id : id + ":" + instance.cluster();
    }

    private static Status status(Instance instance, boolean healthy) {
        Status reported = StoredFields.status(instance.metadata());
        if (reported != Status.UP) {
            return reported;
        }
        if (!instance.enabled() || instance.weight() == 0) {
            return Status.OUT_OF_SERVICE;
        }
        return healthy ? Status.UP : Status.DOWN;
    }

    /** Chooses between two instances of one id. A client keeps only one, and must arrive at the list's hash. */
    static ListedInstance newer(ListedInstance first, ListedInstance second) {
        return second.dirty() > first.dirty() ? second : first;
    }

    ListedInstance as(Action other) {
        return new ListedInstance(service, id, instance, status, other);
    }

    /** Returns whether one of its comma-separated vips is this one, in any case. */
    boolean hasVip(String vip, boolean secure) {
        String vips = instance.metadata().get(secure ? StoredFields.SECURE_VIP : StoredFields.VIP);
        return vips == null
                ? service.name().equalsIgnoreCase(vip)
                : Arrays.stream(vips.split(",", -1))
                        .anyMatch(each -> each.trim().equalsIgnoreCase(vip));
    }

    InstanceInfo info() {
        Map<String, String> stored = instance.metadata();
        boolean secure = "true".equals(stored.get(StoredFields.SECURE));
        long other = StoredFields.natural(stored.get(StoredFields.OTHER_PORT));
        boolean hasOther = other >= 0 && other <= StoredFields.PORT_MAX;
        Port called = Port.of(instance.port(), true);
        Port second = hasOther
                ? Port.of((int) other, secure)
                : Port.of(secure ? instance.port() : StoredFields.USUAL_SECURE_PORT, false);
        String changed = String.valueOf(Math.max(0, dirty()));
        return new InstanceInfo(
                id,
                instance.ip(),
                Scope.application(service.name()),
                stored.getOrDefault(StoredFields.IP, instance.ip()),
                status.name(),
                Objects.requireNonNullElse(StoredFields.override(stored), Status.UNKNOWN)
                        .name(),
                secure ? second : called,
                secure ? called : second,
                COUNTRY,
                DataCenter.OWN,
                // The times of a lease differ between members, and would make every heartbeat a change.
                new Lease(
                        seconds(instance.heartBeatIntervalMillis()),
                        seconds(instance.heartBeatTimeoutMillis()),
                        0L,
                        0L,
                        0L,
                        0L),
                metadata(),
                stored.get(StoredFields.HOME_PAGE),
                stored.get(StoredFields.STATUS_PAGE),
                stored.get(StoredFields.HEALTH_CHECK),
                stored.get(StoredFields.SECURE_HEALTH_CHECK),
                stored.getOrDefault(StoredFields.VIP, service.name()),
                stored.getOrDefault(StoredFields.SECURE_VIP, service.name()),
                "false",
                changed,
                changed,
                action.name());
    }

    private Map<String, String> metadata() {
        Map<String, String> shown = new LinkedHashMap<>(instance.metadata());
        shown.keySet().removeIf(EurekaMark.isOn(instance) ? StoredFields::isReserved : StoredFields::isHidden);
        return shown;
    }

    private long dirty() {
        return StoredFields.dirty(instance.metadata());
    }

    private static int seconds(long millis) {
        return (int) Math.max(1, Math.min(millis / 1_000, Integer.MAX_VALUE));
    }
}
