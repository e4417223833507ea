package io.registry.server.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.registry.server.api.admin.NodeInfo;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.AdminBootstrap;
import io.registry.server.core.Core;
import io.registry.server.core.balance.Rebalancer;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.grpc.SdkServer;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.NacosPaths;
import io.registry.server.http.Routes;
import io.registry.server.http.servlet.ApiServlet;
import io.registry.server.http.servlet.HttpCapacity;
import io.registry.server.http.servlet.RequestCounts;
import io.registry.server.metrics.Meters;
import io.registry.server.peer.http.DatumServlet;
import io.registry.server.raft.RemovedMember;
import io.registry.server.settings.RegistryProperties;
import io.registry.server.settings.StartupException;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.PrivateFiles;
import io.registry.server.storage.RestoreMark;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One server. The constructor builds the parts, step by step; {@link #start} and {@link #stop} hold the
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

    /** Up to six members leave one after another. */
    private static final Duration SCALE_DOWN_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** The HTTP port, which the servlet container owns. */
    interface HttpPort {

        void open();

        /** Closes each connection after its next response, so that {@link #close} breaks none that is in use. */
        void endKeepAlive();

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
            AccessPolicy policy,
            HttpCapacity capacity,
            RequestCounts requests,
            TlsCertificates tls,
            String run,
            Readiness readiness,
            BooleanSupplier isLoopStuck) {}

    private final NodeBase base;
    private final RegistryProperties properties;
    private final HttpPort http;
    private final ReplicatedState state;
    private final NodeDiagnostics diagnostics;
    private final AdminBootstrap administrator;
    private final PlaceholderSecrets placeholders;
    private final SdkServer grpc;
    private final Rebalancer rebalancer;
    private final Features features;
    private final Web web;

    /** How to close what is open, the part opened last first. A failed start so closes only what it has opened. */
    private final Deque<Runnable> closers = new ArrayDeque<>();

    /** Locks the data directory and builds the parts; opens no port. */
    static RegistryNode create(
            RegistryProperties properties,
            MeterRegistry meters,
            HttpPort http,
            ProcessOutput output,
            BiConsumer<String, Level> setLogLevel)
            throws IOException {
        NodeIdentity identity = lockDataDirectory(properties);
        try {
            NodeBase base = NodeBase.create(properties, identity, new Meters(meters));
            RegistryNode node = new RegistryNode(base, http, output, setLogLevel);
            node.closers.push(node::release);
            return node;
        } catch (IOException | RuntimeException e) {
            identity.close();
            throw e;
        }
    }

    private RegistryNode(NodeBase base, HttpPort http, ProcessOutput output, BiConsumer<String, Level> setLogLevel)
            throws IOException {
        this.base = base;
        this.properties = base.properties();
        this.http = http;

        state = new ReplicatedState(base);
        diagnostics = NodeDiagnostics.create(base, state, output);
        NodeCapacity capacity = new NodeCapacity(
                base, diagnostics.problems(), state.core().local().clock());
        NodeAuth auth = NodeAuth.create(base, state, diagnostics);
        NodeFeatures built = NodeFeatures.create(base, state, diagnostics, capacity, auth, setLogLevel);
        Routes routes = wire(built.all(), state, diagnostics, base.meters());
        web = buildWeb(base, state, capacity, auth, routes);

        administrator = auth.bootstrap();
        placeholders = auth.placeholders();
        features = built.all();
        grpc = built.grpc();
        rebalancer = built.rebalancer();
    }

    /** Fixes the order in which the parts receive events, and returns the routes of the features. */
    private static Routes wire(Features features, ReplicatedState state, NodeDiagnostics diagnostics, Meters meters) {
        Core core = state.core();
        Routes routes = new Routes(core.discovery()::isReady);
        new NacosPaths(core.local().readiness(), core.local().switches()).mount(routes);
        List<Consumer<RegistryEvent>> subscribers = new ArrayList<>(List.of(
                diagnostics.journal(),
                state.snapshot(),
                state.overrideExpiry(),
                diagnostics.audit(),
                diagnostics.unhealthy(),
                diagnostics.sick(),
                diagnostics.dubboPorts()));
        subscribers.addAll(features.wire(routes, meters, diagnostics.problems()));
        subscribers.add(diagnostics.recent());
        core.connect(subscribers);
        state.members().checkHandlers();
        return routes;
    }

    private static Web buildWeb(
            NodeBase base, ReplicatedState state, NodeCapacity capacity, NodeAuth auth, Routes routes) {
        return new Web(
                new ApiServlet(routes, auth.http(), capacity.bodies, capacity.http),
                routes,
                state.datum(),
                auth.http(),
                auth.policy(),
                capacity.http,
                new RequestCounts(RequestKinds.ALL, base.meters()),
                base.tls(),
                base.identity().id() + "-" + base.identity().incarnation(),
                state.core().local().readiness(),
                state.core().local().watchdog()::isStuck);
    }

    RegistryProperties properties() {
        return properties;
    }

    NodeInfo info() {
        return base.info();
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

    /**
     * Opens the ports while the state loads, and returns when clients are served or a restore is awaited.
     * After a failure, call {@link #stop}.
     */
    void start() throws IOException {
        if (properties.awaitRestore()) {
            readiness().awaitRestore();
        }
        diagnostics.audit().start("incarnation " + base.identity().starts());
        CompletableFuture<@Nullable Void> loaded = state.load();
        closers.push(() -> StopSteps.await("leave the cluster", SCALE_DOWN_TIMEOUT, state.raft()::leaveIfScaledDown));
        closers.push(this::saveSnapshot);
        state.startExpiry();
        diagnostics.problems().start();
        core().local().watchdog().start(base.threads().scheduler("registry-watchdog", 1));
        base.tls().watch(core().local().loop(), base.threads().disk());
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
        placeholders.checkAdministrator();
        setUpAdministrator();
        // Ratis creates its files with the umask.
        PrivateFiles.closeContents(properties.dataDir());
        if (!RestoreMark.lacksData(core().local().store().state())
                || properties.awaitRestore()
                || diagnostics.loss().run()) {
            RestoreWait wait = new RestoreWait(
                    core().local().store(),
                    readiness(),
                    base.clock()::wallMillis,
                    base.threads().scheduler("registry-restore-wait", 1),
                    this::serve);
            wait.start(diagnostics.progress()::problem);
            closers.push(this::withdraw);
            closers.push(wait::close);
        } else {
            serve();
            closers.push(this::withdraw);
        }
        if (properties.readyFile() != null) {
            ReadyFile file = new ReadyFile(properties.readyFile(), readiness()::isReady);
            file.start(base.threads().scheduler("registry-ready-file", 1));
            closers.push(file::close);
        }
    }

    /** Moves the clients away, then closes the parts in the reverse order of the start. Idempotent. */
    void stop() {
        state.raft().announceStop();
        if (readiness().isServing()) {
            state.raft().awaitDispensable();
        }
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
        features.beforeServing();
        readiness().enter(Readiness.Phase.UP);
        features.serving();
        state.raft().membership().listen(changed -> leaveIfRemoved());
        leaveIfRemoved();
    }

    /** Retries in the background: there may be no leader for a long time, and clients are served without one. */
    private void setUpAdministrator() {
        if (readiness().phase() != Readiness.Phase.STOPPING && !administrator.complete()) {
            Runnable retry = () -> base.threads().peers().execute(this::setUpAdministrator);
            var unused = base.threads().loop().schedule(retry, 2, TimeUnit.SECONDS);
        }
    }

    private void leaveIfRemoved() {
        if (readiness().isServing() && !state.raft().membership().includesSelf()) {
            readiness().enter(Readiness.Phase.OUTSIDE);
            LOG.info("no longer serving: moving the clients to the members of the cluster");
            var unused = rebalancer.leave().thenRun(grpc.connections()::drain);
        }
    }

    /** Turns unready, and gives the lead and the clients to the other members. Calls are still answered. */
    private void withdraw() {
        http.endKeepAlive();
        readiness().enter(Readiness.Phase.STOPPING);
        Duration unready = properties.unreadyBeforeStop();
        CompletableFuture<Boolean> proxiesHaveNoticed =
                new CompletableFuture<Boolean>().completeOnTimeout(true, unready.toMillis(), TimeUnit.MILLISECONDS);
        core().replication().leave();
        LOG.info("stopping: moving the clients if another member serves, then closing the ports");
        handOver();
        CompletableFuture<Boolean> anotherMemberMayServe = rebalancer.leave();
        StopSteps.await(
                "move the clients",
                properties.balance().leaveWithin().plus(LEAVE_MARGIN),
                () -> anotherMemberMayServe.thenAccept(this::drainRemaining));
        if (anotherMemberMayServe.getNow(true)) {
            proxiesHaveNoticed.join();
            // This member may have been elected meanwhile.
            handOver();
        }
    }

    private void handOver() {
        stopSteps().run("hand over the lead", HAND_OVER_TIMEOUT, state.raft()::handOver);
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
        steps.run("close the audit log", CLOSE_TIMEOUT, diagnostics.audit()::close);
        base.threads().close();
        steps.run("unlock the data directory", CLOSE_TIMEOUT, base.identity());
    }

    private StopSteps stopSteps() {
        return new StopSteps(base.threads().stopping());
    }

    private Readiness readiness() {
        return core().local().readiness();
    }

    private static NodeIdentity lockDataDirectory(RegistryProperties properties) {
        try {
            if (properties.cluster().statefulSet()) {
                RemovedMember.reset(
                        properties.dataDir(),
                        id -> properties.raftConfig(id, null).self());
            }
            return NodeIdentity.take(properties.dataDir(), properties.dataDirMoved(), new SystemClock().wallMillis());
        } catch (IOException e) {
            throw StartupException.because(e);
        }
    }
}
