package io.registry.server.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.registry.proto.codec.Pushes;
import io.registry.server.api.admin.AccountFeature;
import io.registry.server.api.admin.ClusterFeature;
import io.registry.server.api.admin.MaintenanceFeature;
import io.registry.server.api.admin.MonitoringFeature;
import io.registry.server.api.admin.NodeInfo;
import io.registry.server.api.config.ConfigFeature;
import io.registry.server.api.naming.NamingFeature;
import io.registry.server.audit.AuditLog;
import io.registry.server.audit.InstanceJournal;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AdminBootstrap;
import io.registry.server.cli.AboutCommand;
import io.registry.server.console.ConsoleFeature;
import io.registry.server.core.Core;
import io.registry.server.core.LocalState;
import io.registry.server.core.balance.Evacuation;
import io.registry.server.core.balance.MemberLoads;
import io.registry.server.core.balance.Rebalancer;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.HistoryExpiry;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.MajorityClock;
import io.registry.server.core.member.Members;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.service.EmptyServiceSweep;
import io.registry.server.core.service.OverrideWatch;
import io.registry.server.diagnostics.DeniedCalls;
import io.registry.server.diagnostics.HealthWatch;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.diagnostics.RecentChanges;
import io.registry.server.dns.DnsFeature;
import io.registry.server.eureka.EurekaFeature;
import io.registry.server.feature.NodeContext;
import io.registry.server.grpc.GrpcCounters;
import io.registry.server.grpc.GrpcFeature;
import io.registry.server.grpc.SdkServer;
import io.registry.server.health.HealthFeature;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.AuditFilter;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.CrossSiteCheck;
import io.registry.server.http.NacosPaths;
import io.registry.server.http.Routes;
import io.registry.server.http.servlet.ApiServlet;
import io.registry.server.http.servlet.HttpCapacity;
import io.registry.server.metrics.CoreMeters;
import io.registry.server.metrics.Meters;
import io.registry.server.metrics.PushMetrics;
import io.registry.server.mirror.MirrorFeature;
import io.registry.server.peer.http.DatumServlet;
import io.registry.server.raft.RaftLog;
import io.registry.server.settings.HeapShares;
import io.registry.server.settings.LimitSettings;
import io.registry.server.settings.RegistryProperties;
import io.registry.server.settings.StartupException;
import io.registry.server.storage.BackupSchedule;
import io.registry.server.storage.BackupSource;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.PrivateFiles;
import io.registry.server.storage.Restore;
import io.registry.server.storage.ScheduledBackups;
import io.registry.server.syntax.WellFormedTexts;
import io.registry.server.udp.UdpFeature;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One server. The constructor builds the shared parts and lists the features; {@link #start} and {@link #stop} hold the
 * order in which the parts open and close. Nodes share no state, so a JVM can run several.
 *
 * <p><b>Threading</b>: {@code start} once, then {@code stop}, never concurrently. Both block.
 */
final class RegistryNode {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryNode.class);

    /** The same on every member; not a setting. */
    static final String CONTEXT_PATH = "/nacos";

    /** The longest time for querying the other members at a stop, on top of the time that clients get to move. */
    private static final Duration LEAVE_MARGIN = Duration.ofSeconds(5);

    /** Clients reconnect within a second if there is another member; those that stop with the server can deregister. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    /** A million instances take some seconds. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** The HTTP port, which the servlet container owns. */
    interface HttpPort {

        void open();

        /** Stops accepting connections and waits, for a bounded time, for the requests in flight. */
        void close();
    }

    /**
     * What the servlet container needs of a node.
     *
     * @param run names this node and this start of it
     */
    record Web(
            ApiServlet servlet,
            Routes routes,
            DatumServlet datum,
            AuthFilter auth,
            HttpCapacity capacity,
            TlsCertificates tls,
            String run,
            Readiness readiness,
            BooleanSupplier isLoopStuck) {}

    private final RegistryProperties properties;
    private final NodeIdentity identity;
    private final HttpPort http;
    private final NodeThreads threads = new NodeThreads();
    private final NodeInfo info;
    private final ReplicatedState state;
    private final AuditLog audit;
    private final AdminBootstrap administrator;
    private final SdkServer grpc;
    private final Rebalancer rebalancer;
    private final Features features;
    private final Web web;

    /** The timers that start before the ports open, and those that start when the node serves. */
    private final List<Runnable> whileLoading = new ArrayList<>();

    private final List<Runnable> whenServing = new ArrayList<>();

    /** How to close what is open, the part opened last first. A failed start so closes only what it has opened. */
    private final Deque<Runnable> closers = new ArrayDeque<>();

    /** Locks the data directory and builds the parts; opens no port. */
    static RegistryNode create(
            RegistryProperties properties, MeterRegistry meters, HttpPort http, BiConsumer<String, Level> setLogLevel)
            throws IOException {
        NodeIdentity identity = lockDataDirectory(properties);
        try {
            RegistryNode node = new RegistryNode(properties, identity, new Meters(meters), http, setLogLevel);
            node.closers.push(node::release);
            return node;
        } catch (IOException | RuntimeException e) {
            identity.close();
            throw e;
        }
    }

    private RegistryNode(
            RegistryProperties properties,
            NodeIdentity identity,
            Meters meters,
            HttpPort http,
            BiConsumer<String, Level> setLogLevel)
            throws IOException {
        this.properties = properties;
        this.identity = identity;
        this.http = http;
        SystemClock clock = new SystemClock();
        info = properties.nodeInfo(clock.wallMillis());
        TlsCertificates tls = new TlsCertificates(properties.tls());
        tls.load();
        GrpcCounters grpcCounters = new GrpcCounters();
        NodeCapacity capacity = new NodeCapacity(properties, threads, clock, grpcCounters);
        LimitSettings limits = properties.limits();
        HeapShares heap = properties.heap();
        boolean alone = properties.cluster().alone();

        // The state, and the timers that look after it.
        PushMetrics pushMetrics = new PushMetrics(meters.registry());
        state = new ReplicatedState(properties, identity, tls, threads, clock, meters, pushMetrics);
        Core core = state.core();
        LocalState local = core.local();
        RegistryLoop loop = local.loop();
        RaftLog raft = state.raft();
        PersistentLog log = state.log();
        Members members = state.members();
        // Starts at random, so that the write ids of two members do not collide.
        AtomicLong writeId = new AtomicLong(RandomGenerator.getDefault().nextLong());
        ConfigOperator configuration = new ConfigOperator(
                local.store(),
                log,
                clock::wallMillis,
                writeId::incrementAndGet,
                state::isUpToDate,
                limits.configuration(),
                properties.refuseMalformed()
                        ? new WellFormedTexts(clock::nanos, threads.serial("registry-syntax"))
                        : ConfigOperator.TextCheck.NONE);
        EmptyServiceSweep sweep = new EmptyServiceSweep(
                loop, local.clock(), local.services(), local.store(), properties.emptyServiceExpireAfter());
        OverrideWatch overrideExpiry = new OverrideWatch(
                loop,
                local.clock(),
                local.services(),
                local.store(),
                log,
                local.readiness()::isServing,
                core.distro()::seesMajority,
                properties.incarnationGap(),
                properties.distro().ownerLease());
        Supplier<BackupSource> backupSource = () -> new BackupSource(
                clock.wallMillis(), properties.cluster().name(), identity.id().value());
        BackupSchedule schedule = properties.backups();
        ScheduledBackups backups = schedule == null
                ? null
                : new ScheduledBackups(schedule, log, local.store(), backupSource, loop, threads.backups());

        // Access, audit and diagnostics.
        audit = new AuditLog(properties.audit(), clock::wallMillis, threads.audit());
        HealthWatch unhealthy = new HealthWatch(local.services(), local.clock());
        RecentChanges recent = new RecentChanges(clock::wallMillis);
        DeniedCalls denied = new DeniedCalls(local.clock());
        StartProgress progress = new StartProgress(properties.cluster(), info, local.readiness(), raft);
        NodeAuth auth = NodeAuth.create(
                properties, local, log, clock, audit.andThen(denied).andThen(recent), progress::outline);
        administrator = auth.bootstrap();
        AccessConfig access = properties.access().config();
        AuthFilter httpAuth = new AuthFilter(
                new AccessGuard(auth.policy()),
                new AuditFilter(auth.policy(), audit.andThen(recent)),
                new CrossSiteCheck(properties.hostNames()));
        ProblemWatch problems = ProblemSources.watch(
                core, threads, raft.membership(), unhealthy, denied, raft, backups, tls, audit, info, capacity);

        // The features that hold clients, and the operations on the clients of all members.
        NodeContext context =
                new NodeContext(core, configuration, log, members, auth.policy(), audit, clock, clock::nanos, threads);
        GrpcFeature sdk = new GrpcFeature(
                context,
                properties.grpcConfig(),
                tls.grpc(),
                grpcCounters,
                new Pushes(info.ip(), identity.id().toString(), identity.incarnation()),
                limits.node().batch());
        grpc = sdk.server();
        UdpFeature udp =
                new UdpFeature(context, properties.address(), properties.push().settle());
        DnsFeature dns = new DnsFeature(context, properties.dns(), info.ip());
        ConfigFeature config = new ConfigFeature(
                context,
                heap.longPolls(limits.subscriptionBytes()),
                capacity.httpLimits.pollBytes(),
                heap.encodedChars());
        MemberLoads loads = loads(core, members);
        rebalancer = new Rebalancer(
                loop,
                local.clock(),
                ReplicatedState.jitter(),
                members,
                loads,
                core.clients(),
                grpc.connections(),
                properties.balance());
        Evacuation evacuation = new Evacuation(
                loop,
                local.clock(),
                ReplicatedState.jitter(),
                core.clients(),
                grpc.connections(),
                () -> raft.staleness().isBehind(),
                properties.balance().leaveWithin());
        SubscriberSearch subscribers = new SubscriberSearch(
                local.clock(), core.clients(), core.pushes(), udp.subscriptions(), members, threads.lists());
        HealthFeature health =
                new HealthFeature(context, properties.healthCheck().newProbe(capacity.checkResolver));

        features = new Features(
                sdk,
                udp,
                dns,
                config,
                health,
                new NamingFeature(context, udp.subscriptions(), subscribers),
                new EurekaFeature(context, Math::random, heap.allInstances()),
                new MonitoringFeature(
                        context,
                        new MonitoringFeature.Config(
                                info,
                                alone,
                                access.clients() == AccessConfig.Login.REQUIRED,
                                properties.prometheusDiscovery(),
                                heap.allInstances()),
                        problems,
                        progress::problem,
                        subscribers,
                        pushMetrics),
                new MirrorFeature(context, properties.mirror(), properties.massLoss(), heap.mirrorLists()),
                new ClusterFeature(context, info, raft.changes(), state.sampler(), loads, rebalancer),
                new AccountFeature(
                        context, auth.accounts(), auth.logins(), auth.tokens(), auth.secrets(), auth.denials()),
                // A restore bypasses the size limit: it keeps all that the backup holds.
                new MaintenanceFeature(
                        context,
                        setLogLevel,
                        new Restore(
                                raft,
                                local.store(),
                                limits.configuration().history().bytes()),
                        heap.restore(log.stateBytesMax()),
                        backupSource,
                        properties.dataDir(),
                        properties.raft().diskReserve()),
                new ConsoleFeature(
                        context,
                        new ConsoleFeature.Sources(
                                udp.subscriptions(),
                                config.polls(),
                                recent,
                                health.results(),
                                state.sampler(),
                                access,
                                auth.denials(),
                                dns::nameOf,
                                properties.mirror() != null,
                                AboutCommand.version(),
                                info.startedMillis()),
                        info.address(),
                        httpAuth,
                        capacity.httpLimits.streams(),
                        capacity.http.counters().streams));

        Routes routes = new Routes(core.discovery()::isReady);
        new NacosPaths(local.readiness(), local.switches()).mount(routes);
        InstanceJournal journal = new InstanceJournal(loop, threads.disk()::execute);
        List<Consumer<RegistryEvent>> listeners =
                new ArrayList<>(List.of(journal, state.snapshot(), overrideExpiry, audit, unhealthy));
        listeners.addAll(features.wire(routes, meters, problems));
        listeners.add(recent);
        core.connect(listeners);
        members.checkHandlers();
        web = new Web(
                new ApiServlet(routes, httpAuth, capacity.bodies, capacity.http),
                routes,
                state.datum(),
                httpAuth,
                capacity.http,
                tls,
                identity.id() + "-" + identity.incarnation(),
                local.readiness(),
                problems::isLoopStuck);

        CoreMeters coreMeters = new CoreMeters(core, pushMetrics);
        coreMeters.bind(meters);
        coreMeters.bindNacosNames(meters, udp.subscriptions(), udp::failed);
        state.bind(meters);
        capacity.bind(meters);
        tls.bind(meters, clock);
        meters.gauge("registry.build", () -> 1, "version", AboutCommand.version());
        meters.gauge("registry.instances.unhealthy", unhealthy::size);

        Executor disk = threads.disk();
        whileLoading.addAll(List.of(sweep::start, overrideExpiry::start, problems::start, () -> tls.watch(loop, disk)));
        whenServing.add(rebalancer::start);
        MajorityClock majority = new MajorityClock(members, clock::wallMillis);
        whenServing.add(new HistoryExpiry(loop, configuration.history(), majority::wallMillis)::start);
        if (!alone) {
            whenServing.add(evacuation::start);
        }
        if (backups != null) {
            meters.millis("registry.backup.latest.timestamp", backups::latestMillis);
            whenServing.add(backups::start);
        }
    }

    private static MemberLoads loads(Core core, Members members) {
        OperatingSystemMXBean os = ManagementFactory.getOperatingSystemMXBean();
        DoubleSupplier cpu = os instanceof com.sun.management.OperatingSystemMXBean full ? full::getCpuLoad : () -> -1;
        return new MemberLoads(
                members, core.clients(), core.local().readiness()::isReady, os::getSystemLoadAverage, cpu);
    }

    RegistryProperties properties() {
        return properties;
    }

    NodeInfo info() {
        return info;
    }

    Web web() {
        return web;
    }

    Core core() {
        return state.core();
    }

    /** Returns the bound port, which differs from a setting of 0. */
    int sdkPort() {
        return grpc.port();
    }

    /** Opens the ports while the state loads, and returns when clients are served. After a failure, call {@link #stop}. */
    void start() throws IOException {
        audit.start("incarnation " + identity.incarnation());
        CompletableFuture<@Nullable Void> loaded = state.load();
        closers.push(this::saveSnapshot);
        whileLoading.forEach(Runnable::run);
        features.start();
        // Members must reach this node before clients do, and until the last client has left.
        closers.push(state::closePeers);
        if (properties.peersOverHttp()) {
            openHttp();
            openPeers();
        } else {
            openPeers();
            openHttp();
        }
        openGrpc();
        state.awaitLoaded(loaded);
        features.beforeServing();
        serve();
        closers.push(this::migrateClients);
    }

    /** Moves the clients away, then closes the parts in the reverse order of the start. Idempotent. */
    void stop() {
        while (!closers.isEmpty()) {
            try {
                closers.pop().run();
            } catch (RuntimeException e) {
                LOG.warn("a part failed to close, continuing the shutdown", e);
            }
        }
    }

    private void openHttp() {
        http.open();
        closers.push(http::close);
        // Features end their long polls and streams, for which the port would wait.
        closers.push(() -> features.stop(stopSteps()));
    }

    private void openGrpc() {
        try {
            grpc.start();
        } catch (IOException e) {
            throw StartupException.cannotOpen(
                    "registry.grpc.sdk-port", properties.grpc().sdkPort(), e);
        }
        closers.push(() -> grpc.stop(DRAIN_TIMEOUT));
    }

    private void openPeers() {
        if (!properties.cluster().alone()) {
            state.openPeers();
            closers.push(state::flushReplication);
        }
        // Not earlier: the timeouts for the other members run from here.
        core().replication().start();
    }

    private void serve() {
        if (properties.cluster().alone()) {
            setUpAdministrator();
        }
        // Ratis creates its files with the umask.
        PrivateFiles.closeContents(properties.dataDir());
        readiness().enter(Readiness.Phase.UP);
        if (!properties.cluster().alone()) {
            // In the background: there may be no leader for a long time, and clients are served without one.
            threads.peers().execute(this::setUpAdministrator);
        }
        whenServing.forEach(Runnable::run);
        state.raft().membership().listen(changed -> leaveIfRemoved());
        leaveIfRemoved();
    }

    private void setUpAdministrator() {
        if (readiness().phase() != Readiness.Phase.STOPPING && !administrator.complete()) {
            Runnable retry = () -> threads.peers().execute(this::setUpAdministrator);
            var unused = threads.loop().schedule(retry, 2, TimeUnit.SECONDS);
        }
    }

    private void leaveIfRemoved() {
        if (readiness().isServing() && !state.raft().membership().includesSelf()) {
            readiness().enter(Readiness.Phase.OUTSIDE);
            LOG.info("no longer serving: moving the clients to the members of the cluster");
            var unused = rebalancer.leave().thenRun(grpc.connections()::drain);
        }
    }

    private void migrateClients() {
        readiness().enter(Readiness.Phase.STOPPING);
        core().replication().leave();
        LOG.info("stopping: moving the clients if another member serves, then closing the ports");
        StopSteps.await(
                "move the clients",
                properties.balance().leaveWithin().plus(LEAVE_MARGIN),
                () -> rebalancer.leave().thenAccept(this::drainRemaining));
    }

    /**
     * A nacos-client that is asked to move and finds no server reconnects twice later, for the request and for the closed
     * port. It can miss the redo on the second connection, and so lose a subscription or an instance for good.
     */
    private void drainRemaining(boolean anotherMemberMayServe) {
        if (anotherMemberMayServe) {
            grpc.connections().drain();
        }
    }

    private void saveSnapshot() {
        // Before that the store is empty, and a failed start would overwrite the last run's instances.
        if (core().replication().isStarted()) {
            stopSteps().run("save the ephemeral instances", SNAPSHOT_TIMEOUT, state.snapshot()::writeNow);
        }
    }

    /** Releases what the constructor has acquired. */
    private void release() {
        StopSteps steps = stopSteps();
        features.stop(steps);
        steps.run("close the Raft log", CLOSE_TIMEOUT, state.log());
        steps.run("close the audit log", CLOSE_TIMEOUT, audit::close);
        threads.close();
        steps.run("unlock the data directory", CLOSE_TIMEOUT, identity);
    }

    private StopSteps stopSteps() {
        return new StopSteps(threads.stopping());
    }

    private Readiness readiness() {
        return core().local().readiness();
    }

    private static NodeIdentity lockDataDirectory(RegistryProperties properties) {
        try {
            return NodeIdentity.take(properties.dataDir(), properties.dataDirMoved());
        } catch (IOException e) {
            throw StartupException.because(e);
        }
    }
}
