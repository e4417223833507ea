package io.registry.server.mirror.report;

import io.registry.api.model.ServiceKey;
import io.registry.server.mirror.report.ComparedService.Basis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The latest comparison of each service, and which services a round reads: those that have changed, and a few of the
 * others in turn, since an operator's change or a consumer's coming and going shows in no list.
 *
 * <p><b>Threading</b>: one thread.
 */
final class ComparedServices {
    /** Each service takes three calls, and more with several nodes or clusters. */
    private static final int CHANGED_MAX = 500;

    private static final int IN_TURN_MAX = 25;

    private static final Comparator<ComparedService> OLDEST_FIRST =
            Comparator.comparingLong(ComparedService::comparedMillis);

    private final Map<ServiceKey, ComparedService> services = new TreeMap<>();
    private Map<ServiceKey, Basis> listed = Map.of();

    /** The namespaces in which somebody was, or may have been, on the other side after the last round. */
    private Set<String> inUse = Set.of();

    private Set<String> unsettled = Set.of();

    /** Takes the services of both sides, and returns those to read, in order. A round may end before it has read all. */
    List<ComparedService> beginRound(Map<ServiceKey, Basis> all) {
        listed = all;
        services.keySet().retainAll(all.keySet());
        all.keySet().forEach(key -> services.computeIfAbsent(key, ComparedService::unread));
        List<ComparedService> changed = new ArrayList<>();
        List<ComparedService> differing = new ArrayList<>();
        List<ComparedService> equal = new ArrayList<>();
        services.values().stream().sorted(OLDEST_FIRST).forEach(each -> {
            boolean same = Objects.equals(each.basis(), all.get(each.key())) && !each.isOpen();
            (!same ? changed : each.differences().isEmpty() ? equal : differing).add(each);
        });
        // If thousands of services fail at once, some must be confirmed without waiting for a pass over all.
        List<ComparedService> suspects = changed.stream()
                .filter(each -> each.suspicion() > 0)
                .sorted(Comparator.comparingInt(ComparedService::suspicion).reversed())
                .limit(IN_TURN_MAX)
                .toList();
        changed.removeAll(suspects);
        Stream<ComparedService> others = Stream.of(
                        changed.stream().limit(CHANGED_MAX),
                        differing.stream().limit(IN_TURN_MAX),
                        equal.stream().limit(IN_TURN_MAX))
                .flatMap(each -> each);
        return Stream.concat(suspects.stream(), others.sorted(OLDEST_FIRST)).toList();
    }

    void put(ComparedService service) {
        services.put(service.key(), service);
    }

    /**
     * Once the last client seems to have left a namespace, or the whole other side, all services there are read again: a
     * consumer may have come since a service's turn.
     *
     * @param unsettled the namespaces whose clients may be about to reconnect to the other side
     */
    void endRound(Set<String> unsettled) {
        Set<String> before = inUse;
        Set<String> now = new HashSet<>(unsettled);
        services.values().stream()
                .filter(ComparedService::isUsedThere)
                .forEach(each -> now.add(each.key().namespace()));
        boolean allLeft = now.isEmpty() && !before.isEmpty();
        services.replaceAll(
                (key, each) -> allLeft || (before.contains(key.namespace()) && !now.contains(key.namespace()))
                        ? each.withoutBasis()
                        : each);
        inUse = now;
        this.unsettled = unsettled;
    }

    List<ComparedService> thatMatter() {
        return services.values().stream().filter(ComparedService::matters).toList();
    }

    /** Counts by namespace the services that must be read again to know who is on the other side. */
    Map<String, Integer> outdated() {
        Map<String, Integer> counts = new HashMap<>();
        services.forEach((key, each) -> {
            Basis read = each.basis();
            int size = Objects.requireNonNull(listed.get(key)).sizeThere();
            if (each.state() != Difference.State.UNKNOWN
                    && (read == null || read.sizeThere() != size || unsettled.contains(key.namespace()))) {
                counts.merge(key.namespace(), 1, Integer::sum);
            }
        });
        return counts;
    }
}
