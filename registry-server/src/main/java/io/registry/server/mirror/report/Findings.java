package io.registry.server.mirror.report;

import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.SearchTerms;
import io.registry.server.mirror.report.Difference.Reason;
import io.registry.server.mirror.report.Difference.State;
import io.registry.server.remote.Catalog;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A comparison as the API shows it: totals, and one page of services. It travels between members.
 *
 * @param comparedMillis null before the first comparison
 * @param error why the other side cannot be read; the rest is then that old
 * @param states the number of services in each
 * @param sides the number of services by where their instances are registered
 * @param consumers the first of the {@code consumersThere}
 * @param outdatedServices those that must be read again to know who is there
 */
record Findings(
        @Nullable Long comparedMillis,
        @Nullable String error,
        Map<String, Integer> states,
        Map<String, Integer> sides,
        int instancesHere,
        int instancesThere,
        int consumersThere,
        List<Catalog.Subscriber> consumers,
        int outdatedServices,
        Page<Row> services) {

    private static final int CONSUMERS_MAX = 100;
    private static final int DIFFERENCES_MAX = 5;

    /** Where the ephemeral instances of a service are registered. */
    enum Side {
        THERE,
        BOTH,
        HERE,
        NONE;

        static Side of(ComparedService service) {
            if (service.there() > 0) {
                return service.here() > 0 ? BOTH : THERE;
            }
            return service.here() > 0 ? HERE : NONE;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The namespace narrows the totals too; the others only the page. Null selects all. */
    record Query(
            @Nullable String namespace,
            @Nullable State state,
            @Nullable Side side,
            SearchTerms search,
            Paging paging) {

        private boolean covers(String id) {
            return namespace == null || namespace.equals(id);
        }

        private boolean lists(ComparedService service) {
            ServiceKey key = service.key();
            return (state == null || state == service.state())
                    && (side == null || side == Side.of(service))
                    && search.match(key.name(), key.group(), key.namespace());
        }
    }

    record Name(String namespaceId, String groupName, String serviceName) {}

    /**
     * One service.
     *
     * @param sinceMillis when its oldest lasting difference was first seen
     * @param differences the worst of the {@code differenceCount} lasting ones
     */
    record Row(
            Name service,
            State state,
            @Nullable Long sinceMillis,
            Side side,
            int instancesHere,
            int instancesThere,
            int consumersThere,
            int differenceCount,
            List<InstanceRow> differences,
            @Nullable String error) {

        static Row of(ComparedService service) {
            ServiceKey key = service.key();
            List<ComparedService.Seen> lasting = service.lasting();
            return new Row(
                    new Name(key.namespace(), key.group(), key.name()),
                    service.state(),
                    lasting.stream()
                            .map(ComparedService.Seen::sinceMillis)
                            .min(Comparator.naturalOrder())
                            .orElse(null),
                    Side.of(service),
                    service.here(),
                    service.there(),
                    service.consumersThere().size(),
                    lasting.size(),
                    lasting.stream().limit(DIFFERENCES_MAX).map(InstanceRow::of).toList(),
                    service.error());
        }
    }

    record InstanceRow(
            String ip,
            int port,
            String clusterName,
            State state,
            Reason reason,
            @Nullable String message,
            long sinceMillis,
            @Nullable String cause,
            @Nullable String node) {

        static InstanceRow of(ComparedService.Seen seen) {
            Difference found = seen.difference();
            InstanceKey key = found.instance();
            return new InstanceRow(
                    key.ip(),
                    key.port(),
                    key.cluster(),
                    found.state(),
                    found.reason(),
                    found.message(),
                    seen.sinceMillis(),
                    found.cause() == null ? null : found.cause().toString(),
                    found.node());
        }
    }

    static Findings of(Comparer.Comparison comparison, Query query) {
        List<ComparedService> all = comparison.services().stream()
                .filter(each -> query.covers(each.key().namespace()))
                .toList();
        List<Catalog.Subscriber> consumers = all.stream()
                .flatMap(each -> each.consumersThere().stream())
                .distinct()
                .sorted(Comparator.comparing(Catalog.Subscriber::application).thenComparing(Catalog.Subscriber::ip))
                .toList();
        // Pending counts as equal, or the rows of a busy registry would jump.
        List<ComparedService> listed = all.stream()
                .filter(query::lists)
                .sorted(Comparator.comparing(
                                (ComparedService each) -> each.state() == State.PENDING ? State.EQUAL : each.state())
                        .thenComparing(Side::of))
                .toList();
        return new Findings(
                comparison.comparedMillis() == 0 ? null : comparison.comparedMillis(),
                comparison.error(),
                counts(all, State.values(), ComparedService::state),
                counts(all, Side.values(), Side::of),
                all.stream().mapToInt(ComparedService::here).sum(),
                all.stream().mapToInt(ComparedService::there).sum(),
                consumers.size(),
                consumers.stream().limit(CONSUMERS_MAX).toList(),
                comparison.outdated().entrySet().stream()
                        .filter(each -> query.covers(each.getKey()))
                        .mapToInt(Map.Entry::getValue)
                        .sum(),
                query.paging().of(listed).map(Row::of));
    }

    private static <T> Map<String, Integer> counts(
            List<ComparedService> services, T[] values, Function<ComparedService, T> valueOf) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (T value : values) {
            counts.put(value.toString(), 0);
        }
        services.forEach(each -> counts.merge(valueOf.apply(each).toString(), 1, Integer::sum));
        return counts;
    }

    int count(State state) {
        return states.getOrDefault(state.toString(), 0);
    }
}
