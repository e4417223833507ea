package io.registry.server.eureka;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Viewer;
import io.registry.server.core.service.ZoneFilter;
import io.registry.server.eureka.InstanceInfo.DataCenter;
import io.registry.server.eureka.InstanceInfo.Lease;
import io.registry.server.eureka.InstanceInfo.Port;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * An instance of any protocol, as Eureka's clients see it.
 *
 * @param instance with overrides and drains applied
 * @param stored the metadata that Eureka's protocol has registered; empty for an instance of another protocol
 * @param action what a delta says about it; {@code ADDED} in other lists
 */
record ListedInstance(
        ServiceKey service, String id, Instance instance, Map<String, String> stored, Status status, Action action) {

    enum Action {
        ADDED,
        MODIFIED,
        DELETED
    }

    /**
     * Lists a service. An application that registers over two protocols is listed once. Names with a colon or a comma,
     * such as Dubbo's, are no vips: only Eureka's own instances are shown.
     */
    static List<ListedInstance> of(ServiceView view, Viewer viewer) {
        ServiceKey service = view.key();
        Selection selection = Selection.of("", viewer);
        Map<InstanceKey, Instance> others = new LinkedHashMap<>();
        view.instancesWithoutEureka().forEach(each -> others.put(each.key(), each));
        Set<InstanceKey> covered = new HashSet<>();
        List<ListedInstance> listed = new ArrayList<>();
        for (Instance registered : view.ephemeral() ? view.eurekaInstances() : List.<Instance>of()) {
            Instance shown = view.withOverrides(registered);
            Instance twin = others.get(shown.key());
            boolean twinLives = twin != null && Sickness.ignored(twin).healthy();
            boolean healthy = isHealthy(view, selection, shown);
            if (twin != null && twinLives && !MirrorIds.isCopy(twin)) {
                healthy &= isHealthy(view, selection, twin);
                if (isOutOfService(twin)) {
                    shown = shown.with(shown.weight(), false, shown.metadata());
                }
            }
            listed.add(ofEureka(service, shown, registered.metadata(), healthy));
            if (Sickness.ignored(shown).healthy() || !twinLives) {
                covered.add(shown.key());
            }
        }
        if (service.name().indexOf(':') < 0 && service.name().indexOf(',') < 0) {
            others.keySet().removeAll(covered);
            others.values().forEach(each -> listed.add(of(service, each, isHealthy(view, selection, each))));
        }
        ZoneFilter zoneFilter = view.zoneFilter(selection);
        listed.removeIf(each -> !view.shows(each.instance(), zoneFilter));
        return listed;
    }

    /** Lists a service whatever its traffic rule. */
    static List<ListedInstance> of(ServiceView view) {
        return of(view, Viewer.WHOLE);
    }

    /** Lists an instance of another protocol. The ids that Nacos clients see contain {@code #}, which would end a URL. */
    static ListedInstance of(ServiceKey service, Instance instance, boolean healthy) {
        String id = instance.ip() + ":" + service.name() + ":" + instance.port()
                + (instance.cluster().equals(Instance.DEFAULT_CLUSTER) ? "" : ":" + instance.cluster());
        return new ListedInstance(service, id, instance, Map.of(), status(instance, Status.UP, healthy), Action.ADDED);
    }

    static ListedInstance ofEureka(ServiceKey service, Instance shown, Map<String, String> stored, boolean healthy) {
        Status status = status(shown, StoredFields.status(stored), healthy);
        return new ListedInstance(service, shown.id(), shown, stored, status, Action.ADDED);
    }

    /** Also holds for an unhealthy instance that the list presents as healthy. */
    private static boolean isHealthy(ServiceView view, Selection selection, Instance instance) {
        return instance.healthy() || view.payload(selection).showsHealthy(instance);
    }

    private static boolean isOutOfService(Instance instance) {
        return !instance.enabled() || instance.weight() == 0;
    }

    private static Status status(Instance instance, Status reported, boolean healthy) {
        if (reported != Status.UP) {
            return reported;
        }
        if (isOutOfService(instance)) {
            return Status.OUT_OF_SERVICE;
        }
        return healthy ? Status.UP : Status.DOWN;
    }

    /** Chooses between two instances of one id. A client keeps only one, and must arrive at the list's hash. */
    static ListedInstance newer(ListedInstance first, ListedInstance second) {
        return second.dirty() > first.dirty() ? second : first;
    }

    ListedInstance as(Action other) {
        return new ListedInstance(service, id, instance, stored, status, other);
    }

    /** Returns whether one of its comma-separated vips is this one, in any case. */
    boolean hasVip(String vip, boolean secure) {
        return StoredFields.vips(vips(secure)).anyMatch(vip::equalsIgnoreCase);
    }

    String vips(boolean secure) {
        return stored.getOrDefault(secure ? StoredFields.SECURE_VIP : StoredFields.VIP, service.name());
    }

    /** Returns the field {@code port}, which is not the one to call if the instance is secure. */
    int plainPortNumber() {
        return Objects.requireNonNull(plainPort().number());
    }

    private Port plainPort() {
        int disabled = storedPort(StoredFields.DISABLED_PORT);
        if (disabled >= 0) {
            return Port.of(disabled, false);
        }
        int other = storedPort(StoredFields.OTHER_PORT);
        return isSecure() && other >= 0 ? Port.of(other, true) : Port.of(instance.port(), !isSecure());
    }

    InstanceInfo info() {
        boolean secure = isSecure();
        String changed = String.valueOf(Math.max(0, dirty()));
        String healthCheck = isEureka() ? null : DerivedUrls.healthCheck(instance, secure);
        return new InstanceInfo(
                id,
                instance.ip(),
                Scope.application(service.name()),
                stored.get(StoredFields.APP_GROUP),
                stored.getOrDefault(StoredFields.IP, instance.ip()),
                stored.get(StoredFields.SID),
                status.name(),
                Objects.requireNonNullElse(StoredFields.override(stored), Status.UNKNOWN)
                        .name(),
                plainPort(),
                securePort(),
                storedNumber(StoredFields.COUNTRY, StoredFields.USUAL_COUNTRY),
                dataCenter(),
                // The times of a lease differ between members, and would make every heartbeat a change.
                new Lease(
                        seconds(instance.heartBeatIntervalMillis()),
                        storedNumber(StoredFields.DURATION, seconds(instance.heartBeatTimeoutMillis())),
                        0L,
                        0L,
                        0L,
                        0L),
                metadata(),
                isEureka() ? stored.get(StoredFields.HOME_PAGE) : DerivedUrls.homePage(instance, secure),
                stored.get(StoredFields.STATUS_PAGE),
                stored.getOrDefault(StoredFields.HEALTH_CHECK, healthCheck),
                stored.get(StoredFields.SECURE_HEALTH_CHECK),
                vips(false),
                vips(true),
                "false",
                changed,
                changed,
                action.name(),
                stored.get(StoredFields.ASG));
    }

    private boolean isEureka() {
        return !stored.isEmpty();
    }

    private boolean isSecure() {
        return "true".equals(instance.metadata().get(StoredFields.SECURE));
    }

    private Port securePort() {
        if (isSecure()) {
            return Port.of(instance.port(), true);
        }
        int other = storedPort(StoredFields.OTHER_PORT);
        return Port.of(other < 0 ? StoredFields.USUAL_SECURE_PORT : other, false);
    }

    private int storedPort(String key) {
        int port = storedNumber(key, -1);
        return port <= StoredFields.PORT_MAX ? port : -1;
    }

    private int storedNumber(String key, int otherwise) {
        long number = StoredFields.natural(stored.get(key));
        return number < 0 || number > Integer.MAX_VALUE ? otherwise : (int) number;
    }

    private DataCenter dataCenter() {
        String name = stored.get(StoredFields.DATA_CENTER);
        if (!DataCenter.AMAZON.equals(name)) {
            return DataCenter.NETFLIX.equals(name) ? DataCenter.named(DataCenter.NETFLIX) : DataCenter.OWN;
        }
        Map<String, String> metadata = StoredFields.under(StoredFields.AMAZON_PREFIX, stored);
        metadata.putIfAbsent(DataCenter.INSTANCE_ID, id);
        return DataCenter.amazon(metadata);
    }

    private Map<String, String> metadata() {
        Map<String, String> shown = new LinkedHashMap<>(instance.metadata());
        shown.keySet().removeIf(isEureka() ? StoredFields::isReserved : StoredFields::isHidden);
        shown.putAll(StoredFields.under(StoredFields.RESERVED_PREFIX, stored));
        return shown;
    }

    private long dirty() {
        return StoredFields.dirty(stored);
    }

    private static int seconds(long millis) {
        return (int) Math.max(1, Math.min(millis / 1_000, Integer.MAX_VALUE));
    }
}
