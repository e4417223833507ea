package io.registry.server.mirror.report;

import io.registry.api.model.ServiceKey;
import io.registry.client.server.ServerAddress;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import io.registry.server.mirror.report.ComparedService.Basis;
import io.registry.server.mirror.sync.MirrorConfig;
import io.registry.server.mirror.sync.MirrorStatus;
import io.registry.server.mirror.sync.UsedNamespaces;
import io.registry.server.remote.NacosOwn;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares both sides in rounds. A round lists the services, reads those that {@link ComparedServices} chooses, and
 * then the {@link ComparedEntries}.
 *
 * <p><b>Threading</b>: {@link #latest} from any thread; the rest from one, which blocks.
 */
final class Comparer {

    private static final Logger LOG = LoggerFactory.getLogger(Comparer.class);

    /** A slow other side delays the services that are not reached, but not the result. */
    private static final Duration ROUND_MAX = Duration.ofSeconds(10);

    /**
     * The outcome of the latest round.
     *
     * @param comparedMillis when the services were last listed; 0 if never
     * @param error why the round failed, which leaves the services as they were
     * @param namespaces those that were listed, with the remarks on each
     * @param gaps the remarks on the other side as a whole
     * @param outdated by namespace, the services that must be read again to know who is on the other side
     */
    record Comparison(
            long comparedMillis,
            @Nullable String error,
            List<ComparedService> services,
            Map<String, Remarks> namespaces,
            Remarks gaps,
            ConnectedClients clients,
            Map<String, Integer> outdated) {
        static final Comparison NONE =
                new Comparison(0, null, List.of(), Map.of(), new Remarks(), ConnectedClients.UNKNOWN, Map.of());

        Comparison failed(String message) {
            return new Comparison(comparedMillis, message, services, namespaces, gaps, clients, outdated);
        }

        /** {@code namespace} is null for all. */
        Remarks remarks(@Nullable String namespace) {
            Remarks all = Remarks.standing();
            all.addAll(gaps);
            all.addAll(clients.remarks(namespace));
            namespaces.forEach((id, remarks) -> {
                if (namespace == null || namespace.equals(id)) {
                    all.addAll(remarks);
                }
            });
            return all;
        }

        /** Returns whether a namespace was left out because neither side is known to have it. */
        boolean omits(String namespace) {
            return comparedMillis != 0 && error == null && !namespaces.containsKey(namespace);
        }
    }

    private final MirrorConfig config;
    private final Discovery discovery;
    private final UsedNamespaces used;
    private final Supplier<PersistentState> state;
    private final OtherSide other;
    private final Supplier<MirrorStatus> status;
    private final LongSupplier wallMillis;

    private final ComparedEntries entries;
    private final Map<ServiceKey, Remarks> remarks = new TreeMap<>();
    private ComparedServices services = new ComparedServices();
    private volatile @Nullable Comparison latest;

    /** Those that answered the last round; all before the first. */
    private Collection<ServerAddress> nodes;

    private long settledMillis;

    Comparer(
            MirrorConfig config,
            Discovery discovery,
            UsedNamespaces used,
            Supplier<PersistentState> state,
            OtherSide other,
            Supplier<MirrorStatus> status,
            LongSupplier wallMillis) {
        this.config = config;
        this.discovery = discovery;
        this.used = used;
        this.state = state;
        this.other = other;
        this.status = status;
        this.wallMillis = wallMillis;
        this.nodes = config.servers();
        this.entries = new ComparedEntries(other, state, config.compareInterval(), wallMillis);
    }

    /** Returns null unless this member compares. */
    @Nullable
    Comparison latest() {
        return latest;
    }

    /** Forgets the results, because another member compares. */
    void rest() {
        latest = null;
        entries.forget();
        remarks.clear();
        nodes = config.servers();
        services = new ComparedServices();
    }

    void round() throws InterruptedException {
        Comparison before = latest == null ? Comparison.NONE : latest;
        try {
            Map<ServiceKey, Basis> listed = listHere();
            OtherSide.Services there = other.services(
                    Stream.concat(listed.keySet().stream().map(ServiceKey::namespace), used.ids().stream())
                            .collect(Collectors.toSet()));
            there.sizes()
                    .forEach((key, size) -> listed.put(key, new Basis(here(key).revision(), size)));
            List<ServiceKey> ai = other.hasOwnData()
                    ? listed.keySet().stream().filter(NacosOwn::isAi).sorted().toList()
                    : List.of();
            ai.forEach(listed::remove);
            long listedMillis = wallMillis.getAsLong();
            Map<ServiceKey, List<MirrorStatus.Refusal>> refusals =
                    status.get().refusals().stream().collect(Collectors.groupingBy(MirrorStatus.Refusal::service));
            for (ComparedService due : services.beginRound(listed)) {
                if (wallMillis.getAsLong() - listedMillis > ROUND_MAX.toMillis()) {
                    break;
                }
                ServiceKey key = due.key();
                int size = Objects.requireNonNull(listed.get(key)).sizeThere();
                services.put(compare(due, size, refusals.getOrDefault(key, List.of())));
            }
            services.endRound(unsettled(there, listedMillis));
            remarks.keySet().retainAll(listed.keySet());
            ai.stream()
                    .filter(key -> there.sizes().getOrDefault(key, 0) > 0)
                    .forEach(key -> remarks.put(key, new Remarks().add(Remark.AI_ENDPOINTS, ImportMark.name(key, ""))));
            latest = new Comparison(
                    listedMillis,
                    null,
                    services.thatMatter(),
                    withEntries(there.namespaces()),
                    there.gaps(),
                    config.permanent() ? ConnectedClients.UNKNOWN : other.clients(),
                    services.outdated());
            if (before.error() != null) {
                LOG.info("mirror: comparing again");
            }
        } catch (IOException e) {
            entries.forget();
            latest = before.failed(String.valueOf(e.getMessage()));
            if (before.error() == null) {
                LOG.warn("mirror: cannot compare the two sides, will try again: {}", e.getMessage());
            }
        }
    }

    /** Returns the namespaces whose clients may be reconnecting: those of a lost node do, even if no link used it. */
    private Set<String> unsettled(OtherSide.Services there, long nowMillis) {
        if (!there.nodes().containsAll(nodes)) {
            settledMillis = nowMillis + config.settle().toMillis();
        }
        nodes = there.nodes();
        if (nowMillis < settledMillis) {
            return there.namespaces();
        }
        return status.get().links().stream()
                .filter(link -> link.state() != MirrorStatus.State.CURRENT)
                .map(MirrorStatus.Link::namespace)
                .collect(Collectors.toSet());
    }

    /** Compares the entries, and returns the remarks on them and on the services by namespace. */
    private Map<String, Remarks> withEntries(Set<String> namespaces) throws InterruptedException {
        Map<String, Remarks> all = new TreeMap<>();
        if (config.permanent()) {
            // Remarks serve only the verdicts on a move.
            namespaces.forEach(namespace -> all.put(namespace, new Remarks()));
            return all;
        }
        BiConsumer<String, Remarks> add = (namespace, more) ->
                all.computeIfAbsent(namespace, any -> new Remarks()).addAll(more);
        entries.round(namespaces, ROUND_MAX).forEach(add);
        remarks.forEach((service, more) -> add.accept(service.namespace(), more));
        return all;
    }

    private Map<ServiceKey, Basis> listHere() {
        Map<ServiceKey, Basis> listed = new HashMap<>();
        for (ServiceView view : discovery.services(null)) {
            if (config.covers(view.key().namespace())) {
                listed.put(view.key(), new Basis(view.revision(), -1));
            }
        }
        return listed;
    }

    private ComparedService compare(ComparedService before, int sizeThere, List<MirrorStatus.Refusal> refusals)
            throws IOException, InterruptedException {
        ServiceView view = here(before.key());
        Basis basis = new Basis(view.revision(), sizeThere);
        try {
            OtherSide.Service there = other.service(before.key());
            PersistentState stored = state.get();
            List<Difference> found = Differences.between(
                    config,
                    view,
                    discovery.drains(),
                    stored.service(before.key()).at(wallMillis.getAsLong()),
                    there,
                    refusals);
            Remarks made = Differences.remarks(view, there, found, stored);
            remarks.compute(before.key(), (key, old) -> made.isEmpty() ? null : made);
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
