package io.registry.server.mirror.sync;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.payload.WireService;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.service.MassLossConfig;
import io.registry.server.mirror.sync.MirrorStatus.Refusal;
import io.registry.server.mirror.sync.MirrorStatus.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mirrors the services of one namespace. It gives them their turns, as far as the connection for their
 * subscriptions has room, and knows whether its imports are complete. The {@link ExportConnections} end with that one.
 *
 * <p><b>Threading</b>: on the client loop.
 */
final class NamespaceMirror implements Remote.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(NamespaceMirror.class);

    /** With an older list of services, a new service may be missing. */
    private static final long LISTING_AGE_MAX_MILLIS = 15_000;

    /** The time for the last writes to be answered, and for the other side's servers to exchange them. */
    static final long ESTABLISHED_AFTER_MILLIS = 3_000;

    private static final long NEVER = Long.MIN_VALUE;

    /**
     * What all namespaces share.
     *
     * @param nowMillis monotonic
     * @param soon runs a task after the present one
     */
    record Shared(
            MirrorConfig config,
            MassLossConfig guard,
            Local local,
            Totals totals,
            LongSupplier nowMillis,
            LongSupplier wallMillis,
            Executor soon) {}

    private final String namespace;
    private final Shared shared;
    private final Remote remote;
    private final ExportConnections connections;
    private final ServiceMirror.Shared forServices;
    private final Map<ServiceKey, ServiceMirror> services = new HashMap<>();

    /** The services that await a turn, and those that have had its part here and await room in the connection. */
    private final Set<ServiceMirror> woken = new LinkedHashSet<>();

    private final Set<ServiceMirror> sending = new LinkedHashSet<>();
    private boolean scheduled;

    private State state = State.CONNECTING;
    private long sinceWallMillis;
    private Set<ServiceKey> listed = Set.of();
    private long listedMillis = NEVER;

    /** When every service first had a list on this connection. */
    private long completeMillis = NEVER;

    private boolean refusing;

    NamespaceMirror(String namespace, Shared shared, Remote remote) {
        this.namespace = namespace;
        this.shared = shared;
        this.remote = remote;
        this.connections = new ExportConnections(remote, shared.totals(), shared.nowMillis());
        this.sinceWallMillis = shared.wallMillis().getAsLong();
        this.forServices = new ServiceMirror.Shared(
                shared.config(),
                shared.guard(),
                shared.config().source(namespace),
                shared.local(),
                remote,
                connections,
                shared.totals(),
                shared.nowMillis(),
                this::wake);
    }

    String source() {
        return forServices.source();
    }

    /** Takes the other side's list of services. */
    void listed(Set<ServiceKey> there) {
        if (!there.equals(listed)) {
            listed = there;
            there.forEach(this::service);
            services.forEach((key, service) -> service.listedThere(there.contains(key)));
        }
        listedMillis = shared.nowMillis().getAsLong();
    }

    void changedHere(ServiceKey key) {
        if (services.containsKey(key) || shared.local().hasInstances(key)) {
            service(key).changedHere();
        }
    }

    private ServiceMirror service(ServiceKey key) {
        return services.computeIfAbsent(key, any -> new ServiceMirror(key, forServices));
    }

    @Override
    public void connected() {
        shared.totals().connections++;
        enter(State.SETTLING);
        listedMillis = NEVER;
        services.values().forEach(ServiceMirror::changedHere);
    }

    @Override
    public void lost() {
        enter(State.CUT);
        connections.close();
        services.values().forEach(ServiceMirror::lost);
    }

    private void enter(State next) {
        state = next;
        sinceWallMillis = shared.wallMillis().getAsLong();
        completeMillis = NEVER;
    }

    @Override
    public boolean pushed(ServiceKey key, WireService list) {
        ServiceMirror service = services.get(key);
        return service != null && service.pushed(list);
    }

    @Override
    public void withheld(ServiceKey key, RegistryException cause) {
        ServiceMirror service = services.get(key);
        if (service != null) {
            service.withheld(cause);
        }
    }

    private void wake(ServiceMirror service) {
        woken.add(service);
        if (!scheduled) {
            scheduled = true;
            shared.soon().execute(this::advance);
        }
    }

    private void advance() {
        scheduled = false;
        List<ServiceMirror> turns = List.copyOf(woken);
        woken.clear();
        for (ServiceMirror service : turns) {
            service.advanceImport();
            sending.add(service);
        }
        while (!sending.isEmpty() && remote.hasRoom()) {
            ServiceMirror service = sending.iterator().next();
            sending.remove(service);
            service.advanceRemote();
        }
    }

    /** Acts on the times that are over, and forgets the unused services. */
    void tick() {
        long nowMillis = shared.nowMillis().getAsLong();
        boolean complete = true;
        connections.tick();
        for (Iterator<ServiceMirror> all = services.values().iterator(); all.hasNext(); ) {
            ServiceMirror service = all.next();
            if (service.isUnused()) {
                all.remove();
                woken.remove(service);
                connections.release(service);
                sending.remove(service);
                continue;
            }
            complete &= service.isComplete();
            if (service.exports().isStuck(nowMillis)) {
                connections.retire(service, "a withdrawal keeps failing");
            }
            service.tick(nowMillis);
        }
        if (isConnected()) {
            settle(complete, nowMillis);
        }
    }

    private boolean isConnected() {
        return state == State.SETTLING || state == State.CURRENT;
    }

    private void settle(boolean complete, long nowMillis) {
        if (shared.config().imports() && (listedMillis == NEVER || nowMillis - listedMillis > LISTING_AGE_MAX_MILLIS)) {
            completeMillis = NEVER;
        } else if (complete && completeMillis == NEVER) {
            completeMillis = nowMillis;
        }
        boolean settled = completeMillis != NEVER
                && nowMillis - completeMillis >= shared.config().settle().toMillis();
        state = settled ? State.CURRENT : State.SETTLING;
    }

    /** Returns whether this member's imports are all that the other side has. */
    boolean isCurrent() {
        return state == State.CURRENT;
    }

    /** Returns whether the list of every known service has come and is written here. */
    boolean hasImported() {
        return services.values().stream().allMatch(ServiceMirror::isComplete);
    }

    /** See {@link ExportConnections#isRefused}. The link is then reported as cut, although imports go on. */
    boolean isRefused() {
        return connections.isRefused();
    }

    /** Returns how many copies the other side has accepted. */
    int exported() {
        return services.values().stream()
                .mapToInt(service -> service.exports().size())
                .sum();
    }

    /** Returns whether every service has had its first turn on this connection, and the results have had time to spread. */
    boolean isEstablished() {
        return completeMillis != NEVER && shared.nowMillis().getAsLong() - completeMillis >= ESTABLISHED_AFTER_MILLIS;
    }

    /** Drops the retained imports that a current member does not have. */
    void retainOnly(Function<ServiceKey, List<Instance>> confirmed) {
        services.values().forEach(service -> service.retainOnly(confirmed));
    }

    boolean isUnused() {
        return services.isEmpty();
    }

    /** Returns the status, and passes each refusal to {@code refusals}. */
    MirrorStatus.Link status(String server, String error, Consumer<Refusal> refusals) {
        int imported = 0;
        int retained = 0;
        long untilMillis = NEVER;
        List<Refusal> refused = new ArrayList<>();
        Consumer<Refusal> add = refused::add;
        for (ServiceMirror service : services.values()) {
            imported += service.imported();
            retained += service.imports().retained();
            untilMillis = Math.max(untilMillis, service.imports().retainedUntilMillis());
            service.refusals(add);
        }
        refused.forEach(refusals);
        log(refused);
        long wallAhead = shared.wallMillis().getAsLong() - shared.nowMillis().getAsLong();
        return new MirrorStatus.Link(
                namespace,
                isRefused() ? State.CUT : state,
                sinceWallMillis,
                server,
                isRefused() ? server + " accepts no further connection for exports" : error,
                imported,
                retained,
                retained == 0 ? 0 : untilMillis + wallAhead,
                exported());
    }

    private void log(List<Refusal> refused) {
        if (!refused.isEmpty() && !refusing) {
            Refusal first = refused.get(0);
            LOG.warn(
                    "not everything is mirrored, retrying; the mirror's report lists it: service={} direction={} cause={}",
                    UntrustedText.sanitize(first.service().fullName()),
                    first.export() ? "export" : "import",
                    first.message());
        }
        refusing = !refused.isEmpty();
    }
}
