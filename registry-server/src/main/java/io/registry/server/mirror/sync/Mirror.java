package io.registry.server.mirror.sync;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.client.grpc.GrpcConfig;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.ClientThreads;
import io.registry.client.runtime.Outcome;
import io.registry.client.server.ServerAddress;
import io.registry.client.server.ServerList;
import io.registry.client.tls.TlsContexts;
import io.registry.client.tls.TlsFiles;
import io.registry.distro.model.NodeId;
import io.registry.server.core.command.ImportOperator;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.MassLossConfig;
import io.registry.server.mirror.sync.MirrorStatus.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mirror of one member. It keeps a {@link NamespaceMirror} for each namespace in use, and feeds them the changes
 * here, the other side's lists of services, and the time.
 *
 * <p>Members cooperate in two points only. Once any of them is current, its imports are the truth: the others retain
 * nothing beyond them, and all drop what absent members left behind. And they {@link Spread} over the other side's servers.
 *
 * <p><b>Threading</b>: the methods that are not private on any thread; all state on the client loop.
 */
public final class Mirror {

    private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);

    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration FIRST_IMPORT_POLL = Duration.ofMillis(50);
    private static final Duration LISTING_INTERVAL = Duration.ofSeconds(1);

    private static final Duration SPREAD_INTERVAL = Duration.ofSeconds(2);

    /** Changes here are gathered, since each of them sends a whole batch. */
    private static final Duration GATHER = Duration.ofMillis(50);

    /** Shorter than the heartbeat timeout, which runs for restored instances meanwhile. */
    private static final Duration FIRST_IMPORT_MAX = Duration.ofSeconds(10);

    private static final Duration CLOSE_MAX = Duration.ofSeconds(1);

    /** The empty request of every call between the members' mirrors. */
    public record Query() {}

    /** The sources for which a member is current. */
    public record Current(List<String> sources) {}

    public static final PeerCall<Query, Current> CURRENT = PeerCall.json("mirror.current", Query.class, Current.class);

    private record Link(NamespaceMirror mirror, GrpcRemote remote) {

        Spread.Place place(int exported) {
            return new Spread.Place(mirror.source(), remote.server(), mirror.isEstablished(), exported);
        }
    }

    private final MirrorConfig config;
    private final Members members;
    private final LongSupplier wallMillis;
    private final ClientRuntime runtime = new ClientThreads();
    private final ClientLoop loop = runtime.loop();
    private final LocalMember local;
    private final Totals totals;
    private final NamespaceMirror.Shared shared;
    private final GrpcConfig grpc;
    private final Login login;
    private final ServicePoller listing;

    private final Map<String, Link> links = new TreeMap<>();

    /** The namespaces that are left out because there are too many. */
    private final Set<String> beyondLimit = new HashSet<>();

    /** The services that have changed here since the last {@link #takeChanges}. */
    private final Set<ServiceKey> changes = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean gathering = new AtomicBoolean();
    private final CompletableFuture<Boolean> firstImport = new CompletableFuture<>();
    private volatile boolean running;
    private volatile MirrorStatus status = MirrorStatus.NONE;
    private volatile List<String> current = List.of();
    private volatile List<Spread.Place> places = List.of();

    private MirrorStatus.@Nullable Failure listingFailure;
    private boolean askingMembers;
    private boolean closed;

    /** Starts no thread and opens no connection. {@code listBytesMax} bounds the JSON of the other side's lists. */
    public Mirror(
            MirrorConfig config,
            MassLossConfig guard,
            long listBytesMax,
            Discovery discovery,
            UsedNamespaces used,
            ImportOperator imports,
            Readiness readiness,
            Members members,
            LongSupplier wallMillis) {
        this.config = config;
        this.totals = new Totals(listBytesMax);
        this.members = members;
        this.wallMillis = wallMillis;
        this.local = new LocalMember(loop, discovery, imports, readiness);
        this.shared = new NamespaceMirror.Shared(
                config, guard, local, totals, loop::nowMillis, wallMillis, task -> loop.after(Duration.ZERO, task));
        TlsContexts tls =
                config.usesTls() ? new TlsContexts(new TlsFiles(config.trustCertificate(), null, null)) : null;
        this.grpc = GrpcRemote.config(config.grpcPortOffset(), tls);
        this.login = new Login(runtime, config, new ServerList(config.servers(), loop.random()), tls);
        this.listing = new ServicePoller(login, config.namespaces(), used);
    }

    public MirrorConfig config() {
        return config;
    }

    /** Returns the status of the last tick. */
    public MirrorStatus status() {
        return status;
    }

    public Current current() {
        return new Current(canVouch() ? current : List.of());
    }

    public Spread.Places places() {
        return new Spread.Places(canVouch() ? places : List.of());
    }

    /** A member vouches for nothing while it leaves, as its imports will be orphans, or right after a pause. */
    private boolean canVouch() {
        return local.isServing() && !local.isBehind();
    }

    /**
     * Starts the mirror. Unless a snapshot or another member has brought copies, it waits for the first import, or
     * consumers would get empty lists. An other side that cannot be listed is not waited for.
     */
    public void start() {
        boolean waits = config.imports() && !local.hasCopies();
        loop.execute(this::begin);
        try {
            if (waits) {
                loop.await(firstImport, FIRST_IMPORT_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the mirror has not read the other side yet, serving without its instances until it has");
        } finally {
            firstImport.complete(false);
        }
    }

    /** Takes note of a change here. */
    public void changed(ServiceKey service) {
        if (running && config.covers(service.namespace())) {
            changes.add(service);
            if (gathering.compareAndSet(false, true)) {
                loop.after(GATHER, this::takeChanges);
            }
        }
    }

    /** Closes the connections, which withdraws the exports. The imports stay, and become orphans. */
    public void stop() {
        running = false;
        CompletableFuture<Boolean> done = loop.call(() -> {
            closed = true;
            links.values().forEach(link -> link.remote().close());
            login.tokens().close();
            return CompletableFuture.completedFuture(true);
        });
        try {
            loop.await(done, CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the mirror did not close its connections, ending its threads", e);
        }
        runtime.close();
    }

    private void begin() {
        if (closed) {
            return;
        }
        LOG.info("mirror started: {}", config);
        running = true;
        Outcome.ignore(login.tokens().start());
        permanent().forEach(this::link);
        changedAll();
        tick();
        if (config.imports()) {
            list();
        }
        if (spreads()) {
            spread();
        }
    }

    private boolean spreads() {
        return config.exports() && config.servers().size() > 1;
    }

    /** Returns the namespaces that are connected even if they are empty, so that a fault shows at once. */
    private List<String> permanent() {
        return config.namespaces().isEmpty() ? List.of(ServiceKey.DEFAULT_NAMESPACE) : config.namespaces();
    }

    /** Returns a namespace's link, and opens it if need be; null beyond the limit. */
    private @Nullable Link link(String namespace) {
        Link link = links.get(namespace);
        if (link != null || closed) {
            return link;
        }
        if (links.size() >= ServicePoller.NAMESPACES_MAX) {
            if (beyondLimit.size() < ServicePoller.NAMESPACES_MAX) {
                beyondLimit.add(namespace);
            }
            return null;
        }
        GrpcRemote remote = new GrpcRemote(runtime, grpc, servers(), login, namespace);
        link = new Link(new NamespaceMirror(namespace, shared, remote), remote);
        links.put(namespace, link);
        remote.start(link.mirror());
        return link;
    }

    /** Members start with different servers, so that the loss of one server interrupts only some. */
    private ServerList servers() {
        Membership membership = members.membership();
        int index =
                membership.members().stream().map(ClusterMember::id).toList().indexOf(membership.self());
        int size = config.servers().size();
        return new ServerList(config.servers(), (Math.floorMod(index, size) + 0.5) / size);
    }

    private void spread() {
        if (!closed) {
            Outcome.of(
                    members.askOthers(Spread.PLACES, new Query()),
                    (answers, never) -> loop.after(Duration.ZERO, () -> moveAwayFrom(answers)));
        }
    }

    private void moveAwayFrom(List<MemberResult<Spread.Places>> answers) {
        loop.after(SPREAD_INTERVAL, this::spread);
        Map<NodeId, Spread.Places> others = new HashMap<>();
        for (MemberResult<Spread.Places> answer : answers) {
            Spread.Places other = answer.value();
            if (other != null) {
                others.put(answer.member().id(), other);
            }
        }
        for (Link link : links.values()) {
            Spread.Place own = link.place(link.mirror().exported());
            List<ServerAddress> targets = link.mirror().isRefused()
                    ? config.servers().stream()
                            .filter(server -> !server.toString().equals(own.server()))
                            .toList()
                    : Spread.targets(members.membership().self(), own, others, config.servers());
            if (!targets.isEmpty()) {
                link.remote().tryMove(targets.get((int) (loop.random() * targets.size())));
            }
        }
    }

    private void changedAll() {
        local.services().forEach(this::changed);
    }

    private void takeChanges() {
        gathering.set(false);
        for (ServiceKey service : List.copyOf(changes)) {
            changes.remove(service);
            Link link = local.hasInstances(service) ? link(service.namespace()) : links.get(service.namespace());
            if (link != null) {
                link.mirror().changedHere(service);
            }
        }
    }

    private void list() {
        if (closed) {
            return;
        }
        long begunMillis = loop.nowMillis();
        Outcome.of(listing.read(Set.copyOf(links.keySet())), (result, bug) -> {
            // A slow server gets as much time off as it has worked, within reason.
            long tookMillis = loop.nowMillis() - begunMillis;
            long interval = LISTING_INTERVAL.toMillis();
            loop.after(Duration.ofMillis(Math.max(interval - tookMillis, Math.min(interval, tookMillis))), this::list);
            if (bug != null) {
                throw new IllegalStateException("reading the list of services", bug);
            }
            result.services.forEach((namespace, services) -> {
                Link link = services.isEmpty() ? links.get(namespace) : link(namespace);
                if (link != null) {
                    link.mirror().listed(services);
                }
            });
            noteListing(result.failure);
            watchFirstImport(result.services.keySet());
        });
    }

    private void watchFirstImport(Set<String> listed) {
        if (firstImport.isDone()) {
            return;
        }
        if (listed.stream()
                .map(links::get)
                .allMatch(link -> link == null || link.mirror().hasImported())) {
            firstImport.complete(true);
        } else {
            loop.after(FIRST_IMPORT_POLL, () -> watchFirstImport(listed));
        }
    }

    private void noteListing(@Nullable RegistryException failure) {
        if (failure == null) {
            if (listingFailure != null) {
                LOG.info("the mirror reads the list of services again");
            }
            listingFailure = null;
            return;
        }
        String message = String.valueOf(failure.getMessage());
        if (listingFailure == null && !closed) {
            LOG.warn("the mirror cannot read the list of services and misses new ones, retrying: cause={}", message);
        }
        listingFailure = new MirrorStatus.Failure(
                failure.code() == ErrorCode.FORBIDDEN,
                message,
                listingFailure == null ? wallMillis.getAsLong() : listingFailure.sinceMillis());
    }

    private void tick() {
        if (closed) {
            return;
        }
        // Reschedule first, so that a failure below does not stop the timer.
        loop.after(TICK, this::tick);
        local.check(this::changedAll);
        for (String namespace : List.copyOf(links.keySet())) {
            Link link = Objects.requireNonNull(links.get(namespace));
            link.remote().tick();
            link.mirror().tick();
            if (link.mirror().isUnused() && !permanent().contains(namespace)) {
                links.remove(namespace);
                link.remote().close();
            }
        }
        if (!beyondLimit.isEmpty() && links.size() < ServicePoller.NAMESPACES_MAX) {
            beyondLimit.clear();
            changedAll();
        }
        if (config.imports()) {
            deferToCurrent();
        }
        status = snapshot();
        if (spreads()) {
            places = status.links().stream().map(this::place).toList();
        }
    }

    private Spread.Place place(MirrorStatus.Link link) {
        return Objects.requireNonNull(links.get(link.namespace())).place(link.exportedInstances());
    }

    private void deferToCurrent() {
        current = links.values().stream()
                .map(Link::mirror)
                .filter(NamespaceMirror::isCurrent)
                .map(NamespaceMirror::source)
                .toList();
        local.dropOrphans(Set.copyOf(current));
        if (current.size() == links.size() || askingMembers) {
            return;
        }
        askingMembers = true;
        Outcome.of(
                members.askOthers(CURRENT, new Query()),
                (answers, never) -> loop.after(Duration.ZERO, () -> deferTo(answers)));
    }

    private void deferTo(List<MemberResult<Current>> answers) {
        askingMembers = false;
        Map<String, List<NodeId>> bySource = new HashMap<>();
        for (MemberResult<Current> answer : answers) {
            Current other = answer.value();
            for (String source : other == null ? List.<String>of() : other.sources()) {
                bySource.computeIfAbsent(source, any -> new ArrayList<>())
                        .add(answer.member().id());
            }
        }
        local.dropOrphans(bySource.keySet());
        for (Link link : links.values()) {
            NamespaceMirror mirror = link.mirror();
            List<NodeId> better = bySource.get(mirror.source());
            if (better != null && !mirror.isCurrent()) {
                mirror.retainOnly(service -> local.importedBy(better, mirror.source(), service));
            }
        }
    }

    private MirrorStatus snapshot() {
        List<Refusal> refusals = new ArrayList<>();
        Consumer<Refusal> collect = refusal -> {
            if (refusals.size() < MirrorStatus.REFUSALS_MAX) {
                refusals.add(refusal);
            }
        };
        beyondLimit.forEach(namespace -> collect.accept(new Refusal(
                new ServiceKey(namespace, "*", "*"),
                null,
                config.exports(),
                MirrorStatus.Reason.LIMIT,
                "more than " + ServicePoller.NAMESPACES_MAX
                        + " namespaces; choose some with registry.mirror.namespaces")));
        List<MirrorStatus.Link> all = links.values().stream()
                .map(link -> link.mirror()
                        .status(link.remote().server(), link.remote().trouble(), collect))
                .toList();
        return new MirrorStatus(all, listingFailure, List.copyOf(refusals), totals.counters());
    }
}
