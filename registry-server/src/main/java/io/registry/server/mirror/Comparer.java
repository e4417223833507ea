package io.registry.server.mirror;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import io.registry.server.mirror.ComparedService.Basis;
import io.registry.server.nacos.RemoteException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares both sides in rounds. A round lists the services and reads those that have changed. It also reads a few of the
 * others in turn, since an operator's change or a consumer's leaving shows in no list.
 *
 * <p><b>Threading</b>: {@link #latest} from any thread; the rest from one, which blocks.
 */
final class Comparer {

    private static final Logger LOG = LoggerFactory.getLogger(Comparer.class);

    /** The services that a round reads at most. Each takes three calls, or more with several clusters. */
    private static final int CHANGED_MAX = 500;

    private static final int IN_TURN_MAX = 25;

    /** A slow other side delays the services that are not reached, but not the result. */
    private static final Duration ROUND_MAX = Duration.ofSeconds(10);

    /**
     * The outcome of the latest round.
     *
     * @param comparedMillis when the services were last listed; 0 if never
     * @param error why the round failed, which leaves the services as they were
     */
    record Comparison(long comparedMillis, @Nullable String error, List<ComparedService> services) {
        static final Comparison NONE = new Comparison(0, null, List.of());
    }

    private final MirrorConfig config;
    private final Discovery discovery;
    private final OtherSide other;
    private final Supplier<MirrorStatus> status;
    private final LongSupplier wallMillis;

    private final Map<ServiceKey, ComparedService> services = new TreeMap<>();
    private volatile @Nullable Comparison latest;

    Comparer(
            MirrorConfig config,
            Discovery discovery,
            OtherSide other,
            Supplier<MirrorStatus> status,
            LongSupplier wallMillis) {
        this.config = config;
        this.discovery = discovery;
        this.other = other;
        this.status = status;
        this.wallMillis = wallMillis;
    }

    /** Returns null unless this member compares. */
    @Nullable
    Comparison latest() {
        return latest;
    }

    /** Forgets the results, because another member compares. */
    void rest() {
        latest = null;
        services.clear();
    }

    void round() throws InterruptedException {
        Comparison before = latest == null ? Comparison.NONE : latest;
        try {
            Map<ServiceKey, Basis> listed = list();
            long listedMillis = wallMillis.getAsLong();
            services.keySet().retainAll(listed.keySet());
            listed.keySet().forEach(key -> services.computeIfAbsent(key, ComparedService::unread));
            Map<ServiceKey, List<MirrorStatus.Refusal>> refusals =
                    status.get().refusals().stream().collect(Collectors.groupingBy(MirrorStatus.Refusal::service));
            for (ComparedService due : due(listed)) {
                if (wallMillis.getAsLong() - listedMillis > ROUND_MAX.toMillis()) {
                    break;
                }
                ServiceKey key = due.key();
                int size = Objects.requireNonNull(listed.get(key)).sizeThere();
                services.put(key, compare(due, size, refusals.getOrDefault(key, List.of())));
            }
            latest = new Comparison(
                    listedMillis,
                    null,
                    services.values().stream().filter(ComparedService::matters).toList());
            if (before.error() != null) {
                LOG.info("mirror: comparing again");
            }
        } catch (IOException e) {
            latest = new Comparison(before.comparedMillis(), String.valueOf(e.getMessage()), before.services());
            if (before.error() == null) {
                LOG.warn("mirror: cannot compare the two sides, will try again: {}", e.getMessage());
            }
        }
    }

    private Map<ServiceKey, Basis> list() throws IOException, InterruptedException {
        Map<ServiceKey, Basis> listed = new HashMap<>();
        for (ServiceView view : discovery.services(null)) {
            if (config.covers(view.key().namespace())) {
                listed.put(view.key(), new Basis(view.revision(), -1));
            }
        }
        List<String> namespaces =
                listed.keySet().stream().map(ServiceKey::namespace).distinct().toList();
        other.services(namespaces)
                .forEach((key, size) -> listed.put(key, new Basis(here(key).revision(), size)));
        return listed;
    }

    /** Returns the services to read, those that have waited longest first. */
    private List<ComparedService> due(Map<ServiceKey, Basis> listed) {
        List<ComparedService> changed = new ArrayList<>();
        List<ComparedService> differing = new ArrayList<>();
        List<ComparedService> equal = new ArrayList<>();
        services.values().stream()
                .sorted(Comparator.comparingLong(ComparedService::comparedMillis))
                .forEach(each -> {
                    boolean same = Objects.equals(each.basis(), listed.get(each.key())) && !each.isOpen();
                    (!same ? changed : each.differences().isEmpty() ? equal : differing).add(each);
                });
        return Stream.of(
                        changed.stream().limit(CHANGED_MAX),
                        differing.stream().limit(IN_TURN_MAX),
                        equal.stream().limit(IN_TURN_MAX))
                .flatMap(each -> each)
                .toList();
    }

    private ComparedService compare(ComparedService before, int sizeThere, List<MirrorStatus.Refusal> refusals)
            throws IOException, InterruptedException {
        ServiceView view = here(before.key());
        Basis basis = new Basis(view.revision(), sizeThere);
        try {
            OtherSide.Service there = sizeThere < 0 ? OtherSide.Service.ABSENT : other.service(before.key());
            List<Difference> found = Differences.between(config, view, there.instances(), refusals);
            return before.next(basis, view, there, found, wallMillis.getAsLong());
        } catch (RemoteException e) {
            if (e.isOutage()) {
                throw e;
            }
            return before.failed(basis, String.valueOf(e.getMessage()), wallMillis.getAsLong());
        }
    }

    private ServiceView here(ServiceKey key) {
        ServiceView view = discovery.service(key);
        return view == null ? ServiceView.absent(key) : view;
    }
}
