package io.registry.server.diagnostics;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.member.Reason;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tracks from events which instances are unhealthy, and since when.
 *
 * <p><b>Threading</b>: on the loop, except {@link #size}.
 */
public final class HealthWatch implements Consumer<RegistryEvent>, ProblemSource {

    /** Limits the services reported, oldest first, so that a scan cannot stall the loop. */
    private static final int SERVICES_MAX = 1_000;

    /** Limits the instances named per service. */
    private static final int NAMED_MAX = 5;

    private record Id(ClientId client, String ip, int port, String cluster) {}

    private final ServiceManager services;
    private final DistroClock clock;
    private final Map<ServiceKey, Map<Id, Long>> unhealthy = new LinkedHashMap<>();
    private volatile int size;

    public HealthWatch(ServiceManager services, DistroClock clock) {
        this.services = services;
        this.clock = clock;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.InstanceAdded added) {
            note(
                    added.service(),
                    added.source().client(),
                    added.instance(),
                    added.instance().healthy());
        } else if (event instanceof RegistryEvent.InstanceRemoved removed) {
            note(removed.service(), removed.source().client(), removed.instance(), true);
        } else if (event instanceof RegistryEvent.InstanceChanged changed) {
            note(
                    changed.service(),
                    changed.source().client(),
                    changed.now(),
                    changed.now().healthy());
        }
    }

    private void note(ServiceKey service, ClientId client, Instance instance, boolean cleared) {
        Map<Id, Long> known = unhealthy.get(service);
        if (known == null && cleared) {
            return;
        }
        Id id = new Id(client, instance.ip(), instance.port(), instance.cluster());
        Map<Id, Long> ofService = known == null ? new LinkedHashMap<>() : known;
        if (cleared) {
            size = size() - (ofService.remove(id) == null ? 0 : 1);
        } else {
            size = size() + (ofService.putIfAbsent(id, clock.wallMillis()) == null ? 1 : 0);
        }
        if (ofService.isEmpty()) {
            unhealthy.remove(service);
        } else {
            unhealthy.put(service, ofService);
        }
    }

    /** Returns how many registrations are unhealthy; an instance may have several. From any thread. */
    public int size() {
        return size;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        unhealthy.entrySet().stream().limit(SERVICES_MAX).forEach(each -> {
            ServiceView view = services.view(each.getKey());
            if (view != null && !Dubbo.isConsumerRecord(view.key())) {
                collect(view, each.getValue(), found);
            }
        });
    }

    /** Of several records with one address, only the one that is listed counts. {@link SickWatch} reports the sick. */
    private static void collect(ServiceView view, Map<Id, Long> since, Consumer<Problem> found) {
        List<Instance> listed = view.instances().stream()
                .filter(each -> !each.healthy() && Sickness.of(each) == null)
                .toList();
        if (listed.isEmpty()) {
            return;
        }
        String addresses = listed.stream()
                .limit(NAMED_MAX)
                .map(each -> each.ip() + ":" + each.port())
                .collect(Collectors.joining(", "));
        Reason reason = view.ephemeral() ? Reason.HEARTBEATS_MISSED : Reason.CHECKS_FAIL;
        Severity severity = listed.size() >= view.size() ? Severity.WARNING : Severity.NOTICE;
        Map<String, ?> values =
                Map.of("service", view.key(), "count", listed.size(), "total", view.size(), "addresses", addresses);
        found.accept(reason.problem(severity, view.key().toString(), values)
                .since(since.values().iterator().next()));
    }
}
