package io.registry.client.outlier;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.client.runtime.ClientLoop;
import io.registry.proto.payload.AvoidanceRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Decides what operators are told of the providers that are set aside. Only calls can take a provider back, so a consumer
 * that has stopped calling would accuse it for ever. A finding therefore ends when it gets old, and when its address
 * leaves the list, since what returns there is another process.
 *
 * <p><b>Threading</b>: any thread. The lock is taken under that of a detector, and is never held while reports are sent.
 */
public final class AvoidanceReports {

    /** How often reports may change. A timer runs only while there are findings. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Bad calls that are this far apart are no blip. */
    private static final long LASTING_MILLIS = Duration.ofMinutes(1).toMillis();

    /** A provider that is set aside again within this time has not recovered in between. */
    private static final long RELAPSE_MILLIS = Duration.ofMinutes(1).toMillis();

    /** At three calls a minute, the next trial comes sooner. */
    private static final long OUTDATED_MILLIS = Duration.ofMinutes(10).toMillis();

    /** {@code atMillis} is the time of the last bad call, or of the return if it is no longer {@code aside}. */
    private record Finding(Avoided avoided, boolean aside, long sinceMillis, long atMillis) {

        boolean isOver(long now) {
            return now - atMillis > (aside ? OUTDATED_MILLIS : RELAPSE_MILLIS);
        }
    }

    private final ClientLoop loop;
    private final BiConsumer<ServiceKey, List<Avoided>> sender;

    /** By service and address, the oldest first. Guarded by itself. The detectors bound the addresses. */
    private final Map<ServiceKey, Map<String, Finding>> findings = new HashMap<>();

    /** {@code sender} gets the whole report on a service, on the loop, also if that is unchanged. */
    public AvoidanceReports(ClientLoop loop, BiConsumer<ServiceKey, List<Avoided>> sender) {
        this.loop = loop;
        this.sender = sender;
    }

    /** Notes a bad call of a provider that is set aside. */
    void failed(ServiceKey service, String address, String cause) {
        long now = loop.nowMillis();
        synchronized (findings) {
            if (findings.isEmpty()) {
                loop.after(INTERVAL, this::report);
            }
            findings.computeIfAbsent(service, any -> new LinkedHashMap<>()).compute(address, (any, before) -> {
                long since = before == null ? now : before.sinceMillis();
                return new Finding(new Avoided(address, cause, now - since >= LASTING_MILLIS), true, since, now);
            });
        }
    }

    void takenBack(ServiceKey service, String address) {
        long now = loop.nowMillis();
        synchronized (findings) {
            Map<String, Finding> known = findings.get(service);
            if (known != null) {
                known.computeIfPresent(
                        address, (any, before) -> new Finding(before.avoided(), false, before.sinceMillis(), now));
            }
        }
    }

    /** Takes a service's new list. An instance that is listed as unhealthy gets no trials. */
    public void listed(ServiceKey service, List<Instance> instances) {
        synchronized (findings) {
            Map<String, Finding> known = findings.get(service);
            if (known != null) {
                Set<String> addresses = instances.stream()
                        .filter(Instance::healthy)
                        .map(Instance::address)
                        .collect(Collectors.toSet());
                known.keySet().retainAll(addresses);
            }
        }
    }

    private void report() {
        long now = loop.nowMillis();
        Map<ServiceKey, List<Avoided>> reports = new HashMap<>();
        synchronized (findings) {
            findings.forEach((service, known) -> {
                known.values().removeIf(finding -> finding.isOver(now));
                reports.put(
                        service,
                        known.values().stream()
                                .filter(Finding::aside)
                                .limit(AvoidanceRequest.AVOIDED_MAX)
                                .map(Finding::avoided)
                                .toList());
            });
            findings.values().removeIf(Map::isEmpty);
            if (!findings.isEmpty()) {
                loop.after(INTERVAL, this::report);
            }
        }
        reports.forEach(sender);
    }
}
