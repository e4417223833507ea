package io.registry.server.boot;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.Jitter;
import io.registry.server.auth.CipherAes;
import io.registry.server.core.Core;
import io.registry.server.core.LocalState;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.config.ConfigEvents;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.TextCheck;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MajorityClock;
import io.registry.server.core.member.MemberLookup;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.Reason;
import io.registry.server.core.persistent.BoundedLog;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.Staleness;
import io.registry.server.core.replication.DistroSampler;
import io.registry.server.core.service.EmptyServiceSweep;
import io.registry.server.core.service.OverrideWatch;
import io.registry.server.diagnostics.ClockProblems;
import io.registry.server.diagnostics.ForeignNodeProblems;
import io.registry.server.diagnostics.GrayProblems;
import io.registry.server.diagnostics.HandshakeProblems;
import io.registry.server.diagnostics.ListProblems;
import io.registry.server.diagnostics.LossProblems;
import io.registry.server.diagnostics.MemberProblems;
import io.registry.server.diagnostics.NodeProblems;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.diagnostics.StorageProblems;
import io.registry.server.diagnostics.SubscriberProblems;
import io.registry.server.http.PeerJson;
import io.registry.server.http.servlet.TomcatProtocol;
import io.registry.server.http.servlet.UnreadBodies;
import io.registry.server.metrics.DistroMetrics;
import io.registry.server.metrics.Meters;
import io.registry.server.metrics.PushMetrics;
import io.registry.server.net.MemberHosts;
import io.registry.server.peer.GrpcLinks;
import io.registry.server.peer.LinkTransport;
import io.registry.server.peer.PeerChannel;
import io.registry.server.peer.PeerConfig;
import io.registry.server.peer.PeerCounters;
import io.registry.server.peer.http.DatumServlet;
import io.registry.server.peer.http.HttpLinks;
import io.registry.server.raft.MeteredLog;
import io.registry.server.raft.PublishedPorts;
import io.registry.server.raft.RaftLog;
import io.registry.server.settings.LimitSettings;
import io.registry.server.settings.RegistryProperties;
import io.registry.server.settings.StartupException;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.WarmRestart;
import io.registry.server.syntax.WellFormedTexts;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The core of a node, with the two protocols that replicate its state: Raft for what is persistent, Distro for what is
 * ephemeral. {@link RegistryNode} calls the steps of their start and stop.
 *
 * <p><b>Threading</b>: the steps block, and run one at a time.
 */
final class ReplicatedState {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryNode.class);

    /** Long enough for one retransmission of the last changes. */
    private static final Duration REPLICATION_TIMEOUT = Duration.ofSeconds(4);

    private final RegistryProperties properties;
    private final DatumServlet datum = new DatumServlet(UnreadBodies::giveUp, TomcatProtocol::markMember);
    private final RaftLog raft;
    private final PersistentLog log;
    private final PeerChannel peers;
    private final DistroSampler sampler;
    private final Members members;
    private final MajorityClock clocks;
    private final WarmRestart snapshot;
    private final PushMetrics pushMetrics;
    private final Core core;
    private final ConfigOperator configuration;
    private final EmptyServiceSweep sweep;
    private final OverrideWatch overrideExpiry;

    ReplicatedState(NodeBase base) throws IOException {
        properties = base.properties();
        NodeIdentity identity = base.identity();
        NodeThreads threads = base.threads();
        SystemClock clock = base.clock();
        LimitSettings limits = properties.limits();
        RegistryLoop loop = new RegistryLoop(threads.loop(), limits.loopQueue(), clock::nanos);
        LocalState local = LocalState.over(loop, clock, properties.massLoss());

        MemberHosts hosts = new MemberHosts(threads.memberNames(), InetAddress::getByName);
        // Raft also defines the membership.
        raft = raftLog(base, local, hosts);
        log = new MeteredLog(
                new BoundedLog(raft, local.store(), limits.persistentBytes(), local.readiness()::awaitsRestore),
                clock::nanos,
                base.meters());

        peers = peerChannel(base, loop, raft.membership(), hosts, datum);
        local.readiness().followLog(this::staleness);
        DistroProtocol<ServiceKey, ClientData> distro = new DistroProtocol<>(
                identity.id(),
                identity.incarnation(),
                properties.distro().config(),
                local.ports(peers, jitter()),
                local.replicas());
        sampler = new DistroSampler(loop, distro, local.clock());
        members = new Members(
                raft.membership(),
                peers,
                sampler::isDown,
                new PeerJson(),
                threads.clusterCalls(),
                threads.pool("registry-urgent-calls", 2));
        clocks = new MajorityClock(members, local.clock()::wallMillis);
        snapshot = new WarmRestart(
                properties.dataDir(),
                properties.distro().snapshotInterval(),
                properties.distro().ownerLease(),
                loop,
                local.clock(),
                distro,
                threads.disk());

        pushMetrics = new PushMetrics(base.meters());
        core = Core.over(
                local,
                identity.id(),
                distro,
                new Core.Dependencies(members, log, clock::nanos, pushMetrics),
                properties.push(),
                limits.node());
        configuration = configOperator(base, local, log, this::isUpToDate);
        sweep = new EmptyServiceSweep(
                loop, local.clock(), local.services(), local.store(), properties.emptyServiceExpireAfter());
        overrideExpiry = new OverrideWatch(
                loop,
                local.clock(),
                local.services(),
                local.store(),
                log,
                local.readiness()::isServing,
                core.distro()::seesMajority,
                properties.incarnationGap(),
                properties.distro().ownerLease());
        bind(base.meters());
    }

    private static RaftLog raftLog(NodeBase base, LocalState local, MemberHosts hosts) throws IOException {
        NodeThreads threads = base.threads();
        Consumer<PersistentChange> index = local.services()::changed;
        return new RaftLog(
                PublishedPorts.follow(
                        base.properties()
                                .raftConfig(base.identity().id(), base.tls().raft()),
                        base.properties().port()),
                base.properties().heap().largeProposals(),
                base.heldBack(),
                base.identity(),
                local.loop(),
                base.clock()::nanos,
                local.store(),
                index.andThen(new ConfigEvents(local.events())),
                threads.log(),
                threads.peers(),
                hosts,
                threads.writes(),
                reason -> terminate(reason, threads.log()),
                base.meters()
                        .histogram("registry.raft.sync", "Time of a sync of the Raft log to the disk of this member."));
    }

    private static PeerChannel peerChannel(
            NodeBase base, RegistryLoop loop, Membership membership, MemberHosts hosts, DatumServlet datum) {
        PeerConfig peerConfig = base.properties().peerConfig(base.identity());
        LinkTransport links = base.properties().peersOverHttp()
                ? new HttpLinks(peerConfig, datum, RegistryNode.CONTEXT_PATH)
                : new GrpcLinks(peerConfig, base.tls().cluster());
        return new PeerChannel(
                peerConfig,
                links,
                membership,
                loop::post,
                hosts,
                jitter(),
                base.clock()::nanos,
                (peer, counters) -> bindPeer(base.meters(), peer, counters));
    }

    private static ConfigOperator configOperator(
            NodeBase base, LocalState local, PersistentLog log, BooleanSupplier isUpToDate) {
        // Starts at random, so that the write ids of two members do not collide.
        AtomicLong writeId = new AtomicLong(RandomGenerator.getDefault().nextLong());
        return new ConfigOperator(
                local.store(),
                log,
                base.clock()::wallMillis,
                writeId::incrementAndGet,
                isUpToDate,
                base.properties().limits().configuration(),
                base.properties().refuseMalformed()
                        ? new WellFormedTexts(
                                base.clock()::nanos, () -> base.threads().serial("registry-syntax"))
                        : TextCheck.NONE,
                base.properties().cipherAes() ? new CipherAes() : null);
    }

    Core core() {
        return core;
    }

    /** Returns the log without the size limit of {@link #log}. */
    RaftLog raft() {
        return raft;
    }

    PersistentLog log() {
        return log;
    }

    ConfigOperator configuration() {
        return configuration;
    }

    PushMetrics pushMetrics() {
        return pushMetrics;
    }

    OverrideWatch overrideExpiry() {
        return overrideExpiry;
    }

    MajorityClock clocks() {
        return clocks;
    }

    Members members() {
        return members;
    }

    DistroSampler sampler() {
        return sampler;
    }

    WarmRestart snapshot() {
        return snapshot;
    }

    DatumServlet datum() {
        return datum;
    }

    /** Whether a configuration entry that is missing here is certainly missing in the cluster. */
    private boolean isUpToDate() {
        Readiness readiness = core.local().readiness();
        return raft.staleness().isCurrent() && readiness.isAnswering() && !readiness.isBehind();
    }

    /** Begins to load the persistent state, and restores the ephemeral one. */
    CompletableFuture<@Nullable Void> load() throws IOException {
        LOG.info("Raft log: {}", log.describe());
        try {
            raft.refuseClone();
        } catch (IOException e) {
            throw StartupException.because(e);
        }
        CompletableFuture<@Nullable Void> loaded = log.start();
        core.replication().restore(snapshot.load(), snapshot.savedMillis());
        // No client is served before Raft has found a majority or given up, so Distro may wait for one too.
        core.replication().expectMajority(true);
        var unused = loaded.thenRun(() -> {
            if (raft.staleness().state() == Staleness.State.SUPERSEDED) {
                core.replication().expectMajority(false);
            }
        });
        return loaded;
    }

    /** Starts the expiry of empty services and of overrides. */
    void startExpiry() {
        sweep.start();
        overrideExpiry.start();
    }

    void openPeers() {
        try {
            peers.start(new CoreReceiver(core), members);
        } catch (IOException e) {
            throw StartupException.cannotOpen(
                    "registry.grpc.cluster-port", properties.grpc().clusterPort(), e);
        }
    }

    void closePeers() {
        peers.stop();
    }

    void awaitLoaded(CompletableFuture<@Nullable Void> loaded) {
        try {
            loaded.join();
        } catch (CompletionException e) {
            throw StartupException.because(e.getCause() == null ? e : e.getCause());
        }
        if (FeatureLevel.isStored(core.local().store().state()) && raft.featureLevel() < FeatureLevel.SUPPORTED) {
            LOG.info(
                    "the way back to the previous version is open until 'registry upgrade finalize': featureLevel={} supported={}",
                    raft.featureLevel(),
                    FeatureLevel.SUPPORTED);
        }
        core.replication().awaitReady();
    }

    void flushReplication() {
        if (!core.replication().awaitAcknowledged(REPLICATION_TIMEOUT)) {
            LOG.warn(
                    "stopping although other members have not acknowledged all changes: they resync after the restart");
        }
        if (properties.peersOverHttp()) {
            // Otherwise the HTTP port would wait for the long polls of the other members.
            datum.closeLinks();
        }
    }

    void addProblems(ProblemWatch problems, String address) {
        LocalState local = core.local();
        problems.add(new SubscriberProblems(core.pushes(), core.clients(), core.distro(), local.clock()));
        problems.add(new ListProblems(core.pushes(), core.clients()));
        problems.add(new NodeProblems(address, local.readiness(), local.switches()));
        problems.add(new StorageProblems(address, local.readiness()));
        // Before those of the members: it is of the same kind as the missing majority, and gives its cause.
        problems.add(new HandshakeProblems(address, raft::refusals));
        problems.add(new MemberProblems(
                core.distro()::status,
                raft.membership(),
                raft::staleness,
                properties.peersOverHttp() ? ClusterMember::http : ClusterMember::cluster,
                local.clock()));
        problems.add(new ForeignNodeProblems(raft::foreignNodes));
        problems.add(new ClockProblems(clocks::readings, local.clock()::monotonicMillis));
        problems.add(new LossProblems(local.protection()));
        problems.add(new GrayProblems(local.store(), local.clock()::wallMillis));
        problems.add(found -> {
            if (raft.isDiskStalled()) {
                found.accept(Reason.DISK_HANGS.critical(address));
            }
        });
        problems.addBlocking(found -> {
            String cause = raft.writeProblem();
            if (cause != null) {
                found.accept(Reason.CANNOT_WRITE.critical(address, Map.of("cause", cause)));
            }
        });
    }

    private void bind(Meters meters) {
        meters.gauge(
                "registry.leader",
                "1 on the Raft leader, unless no majority has answered it for 3 s.",
                () -> raft.leads() ? 1 : 0);
        meters.counter(
                "registry.leader.changes",
                "Elections of a Raft leader that this member has seen, including the first after its start.",
                raft::leaderChanges);
        meters.gauge("registry.feature.level", "The feature level that the cluster has committed.", raft::featureLevel);
        meters.millis(
                "registry.raft.staleness",
                "How old the persistent state of this member may be; normally under 2 s.",
                () -> raft.staleness().age().toMillis());
        MemberLookup lookup = properties.cluster().lookup();
        if (lookup != null) {
            meters.counter("registry.cluster.lookup.errors", "Failed reads of the member list.", lookup::errors);
            meters.counter(
                    "registry.peer.refused",
                    "Incoming connections that the port for members has refused.",
                    peers.refusals()::sum);
            meters.counter("registry.peer.unknown", "Messages for nodes that are not members.", peers.unknown()::sum);
        }
        DistroMetrics distro = new DistroMetrics(meters, sampler::latest);
        distro.bind();
        Membership membership = raft.membership();
        Membership.Listener follow = all -> distro.members(all.stream()
                .map(ClusterMember::id)
                .filter(id -> !id.equals(membership.self()))
                .toList());
        follow.membersChanged(membership.members());
        membership.listen(follow);
    }

    /** Called from any thread, when this node first talks to a member. */
    private static void bindPeer(Meters meters, NodeId peer, PeerCounters counters) {
        String[] tag = {"peer", peer.value()};
        meters.gauge("registry.peer.up", "1 while a stream to the member is open.", () -> counters.isUp() ? 1 : 0, tag);
        meters.counters(
                "registry.peer.messages",
                "Messages exchanged with the member, by direction.",
                "direction",
                counters.messages(),
                tag);
        meters.counters(
                "registry.peer.bytes",
                "Bytes exchanged with the member, by direction.",
                "direction",
                counters.bytes(),
                tag);
        meters.counters(
                "registry.peer.drops",
                "Messages to or from the member that were dropped, by reason.",
                "reason",
                counters.drops(),
                tag);
        meters.counters(
                "registry.peer.streams",
                "Streams to the member that have connected or failed.",
                "event",
                counters.streams(),
                tag);
        meters.counters(
                "registry.peer.calls",
                "Calls to the member, by outcome. The unanswered ones also count as asked.",
                "outcome",
                counters.calls(),
                tag);
    }

    private Staleness staleness() {
        Staleness ofLog = raft.staleness();
        return peers.isOutdated() && !ofLog.isBehind() ? new Staleness(ofLog.age(), Staleness.State.REVERTED) : ofLog;
    }

    /** Ends the process in order, on another thread: the shutdown waits for the caller. */
    private static void terminate(String reason, Executor thread) {
        LOG.error("stopping: {}", reason);
        thread.execute(() -> System.exit(1));
    }

    /** One for each user: the generator is not thread-safe. */
    static Jitter jitter() {
        RandomGenerator random = RandomGenerator.getDefault();
        return boundMillis -> random.nextLong(boundMillis + 1);
    }

    private record CoreReceiver(Core core) implements PeerChannel.Receiver {

        @Override
        public void received(DistroMessage<ServiceKey, ClientData> message) {
            core.receive(message);
        }

        @Override
        public void unsendable(NodeId peer, DistroMessage<ServiceKey, ClientData> message) {
            core.distro().unsendable(peer, message);
        }
    }
}
