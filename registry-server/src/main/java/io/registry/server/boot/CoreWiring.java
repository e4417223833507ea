package io.registry.server.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.DistroStatus;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTransport;
import io.registry.distro.port.Jitter;
import io.registry.distro.port.ProcessClock;
import io.registry.server.audit.AuditLog;
import io.registry.server.audit.InstanceJournal;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.AdminBootstrap;
import io.registry.server.auth.DenialReport;
import io.registry.server.cluster.ClusterChanges;
import io.registry.server.cluster.DistroSampler;
import io.registry.server.cluster.MemberLookup;
import io.registry.server.cluster.Membership;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.cluster.Rebalancer;
import io.registry.server.cluster.Replication;
import io.registry.server.core.Core;
import io.registry.server.core.Foundation;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.HeartbeatMonitor;
import io.registry.server.core.command.Operators;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.command.SubscriberWait;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.ConfigReaders;
import io.registry.server.core.config.ConfigWrites;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.BoundedLog;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.EmptyServiceSweep;
import io.registry.server.core.service.MassLossProtection;
import io.registry.server.core.service.OverrideWatch;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.ServiceCatalog;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.diagnostics.HealthWatch;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.grpc.GrpcCounters;
import io.registry.server.grpc.SdkServer;
import io.registry.server.health.HealthChecks;
import io.registry.server.http.config.ConfigPolls;
import io.registry.server.metrics.PushMetrics;
import io.registry.server.metrics.RegistryMetrics;
import io.registry.server.raft.RaftConfig;
import io.registry.server.raft.RaftLog;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.WarmRestart;
import io.registry.server.udp.UdpEndpoint;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.ConfigurableEnvironment;

/** Builds the core: what is made of what. */
@Configuration(proxyBeanMethods = false)
public class CoreWiring {

    @Bean
    RegistryProperties registryProperties(ConfigurableEnvironment environment) {
        return RegistryProperties.of(environment);
    }

    @Bean(destroyMethod = "close")
    NodeThreads nodeThreads() {
        return new NodeThreads();
    }

    @Bean
    SystemClock systemClock() {
        return new SystemClock();
    }

    @Bean
    RegistryLoop registryLoop(NodeThreads threads, RegistryProperties properties) {
        RegistryLoop loop = new RegistryLoop(threads.loop(), properties.limits().loopQueue());
        // As a JVM ends that was started with ExitOnOutOfMemoryError: who starts it again finds it gone, and not half
        // alive.
        loop.onEnd(() -> Runtime.getRuntime().halt(3));
        return loop;
    }

    @Bean(destroyMethod = "close")
    NodeIdentity nodeIdentity(RegistryProperties properties) {
        try {
            return NodeIdentity.take(properties.dataDir(), properties.dataDirMoved());
        } catch (IOException e) {
            throw StartupException.because(e);
        }
    }

    /** The time that all go by who measure silence: it has not passed while this process stood still. */
    @Bean
    @Primary
    ProcessClock processClock(Foundation foundation) {
        return foundation.clock();
    }

    @Bean
    Foundation foundation(RegistryLoop loop, SystemClock clock, RegistryProperties properties) {
        return Foundation.over(loop, clock, properties.lossGuard());
    }

    @Bean
    PersistentStore persistentStore(Foundation foundation) {
        return foundation.store();
    }

    @Bean
    Switches switches(Foundation foundation) {
        return foundation.switches();
    }

    @Bean
    Readiness readiness(Foundation foundation) {
        return foundation.readiness();
    }

    @Bean
    ReadinessIndicator registryHealthIndicator(Readiness readiness) {
        return new ReadinessIndicator(readiness);
    }

    @Bean
    ServingLifecycle servingLifecycle(
            CoreLifecycle core,
            Readiness readiness,
            Membership membership,
            Replication replication,
            Rebalancer rebalancer,
            SdkServer clients,
            AdminBootstrap first,
            NodeThreads threads,
            RegistryProperties properties) {
        return new ServingLifecycle(
                core,
                readiness,
                membership,
                replication,
                rebalancer,
                clients.connections()::drain,
                first,
                threads.loop(),
                threads.peers(),
                properties);
    }

    @Bean
    MassLossProtection lossGuard(Foundation foundation) {
        return foundation.guard();
    }

    @Bean
    ServiceManager serviceManager(Foundation foundation) {
        return foundation.services();
    }

    @Bean
    ServiceCatalog serviceCatalog(ServiceManager services) {
        return new ServiceCatalog(services);
    }

    @Bean(destroyMethod = "close")
    RaftLog persistentLog(
            NodeIdentity node,
            RegistryProperties properties,
            TlsCertificates tls,
            RegistryLoop loop,
            PersistentStore store,
            ServiceManager services,
            ConfigWrites configuration,
            NodeThreads threads)
            throws IOException {
        RaftConfig config = properties.raftConfig(node.id(), tls.raft());
        LastWord ending = new LastWord(threads.log());
        Consumer<PersistentChange> changed = services::changed;
        return new RaftLog(config, loop, store, changed.andThen(configuration), threads.log(), threads.peers(), ending);
    }

    @Bean
    ConfigWrites configWrites(Foundation foundation) {
        return new ConfigWrites(foundation.events());
    }

    @Bean
    ConfigOperator configOperator(
            PersistentStore store,
            PersistentLog log,
            RaftLog raft,
            ConfigWrites writes,
            ConfigReaders readers,
            Membership membership,
            Readiness readiness,
            DistroSampler replication,
            SystemClock clock,
            RegistryProperties properties) {
        BooleanSupplier complete = () -> {
            DistroStatus status = replication.latest();
            boolean majority = status == null ? membership.members().size() < 2 : status.majority();
            return majority && raft.isWhole() && readiness.isServing() && !readiness.isBehind();
        };
        // Begins somewhere, so that no other node gives the same.
        AtomicLong lastId = new AtomicLong(RandomGenerator.getDefault().nextLong());
        return new ConfigOperator(
                store,
                log,
                writes,
                readers,
                clock::wallMillis,
                lastId::incrementAndGet,
                complete,
                properties.limits().configBytes());
    }

    @Bean
    ConfigReaders configReaders(PersistentStore store, Membership membership, PeerCalls peers) {
        return new ConfigReaders(store, membership, peers);
    }

    /** What everybody proposes to, but for a restore, which keeps all that a backup holds. */
    @Bean(destroyMethod = "")
    @Primary
    BoundedLog boundedLog(RaftLog log, PersistentStore store, RegistryProperties properties) {
        long heap = Runtime.getRuntime().maxMemory();
        return new BoundedLog(log, store, heap / 100 * properties.limits().persistentPercent());
    }

    @Bean
    Membership membership(RaftLog log) {
        return log.membership();
    }

    @Bean
    ClusterChanges clusterChanges(RaftLog log) {
        return log.changes();
    }

    @Bean
    DistroProtocol<ServiceKey, ClientData> distroProtocol(
            NodeIdentity node,
            RegistryProperties properties,
            Foundation foundation,
            DistroTransport<ServiceKey, ClientData> transport) {
        RandomGenerator random = RandomGenerator.getDefault();
        Jitter jitter = boundMillis -> random.nextLong(boundMillis + 1);
        return new DistroProtocol<>(
                node.id(),
                node.incarnation(),
                properties.distro().config(),
                foundation.ports(transport, jitter),
                foundation.replicas());
    }

    @Bean
    PushMetrics pushFigures(MeterRegistry meters) {
        return new PushMetrics(meters);
    }

    @Bean
    Core core(
            Foundation foundation,
            NodeIdentity node,
            DistroProtocol<ServiceKey, ClientData> distro,
            Membership membership,
            PeerCalls peers,
            PersistentLog log,
            SystemClock clock,
            PushMetrics figures,
            RegistryProperties properties) {
        Core.Surroundings around = new Core.Surroundings(membership, peers, log, clock::nanos, figures);
        return Core.over(
                foundation,
                node.id(),
                distro,
                around,
                properties.push().config(properties.limits()),
                properties.limits().node());
    }

    @Bean
    SubscriberWait subscriberWait(Core core) {
        return core.subscriberWait();
    }

    @Bean
    ClientManager clientManager(Core core) {
        return core.clients();
    }

    @Bean
    Replication replication(Core core) {
        return core.replication();
    }

    @Bean
    ReferenceTime referenceTime(Core core) {
        return core.time();
    }

    @Bean
    PushService pushService(Core core) {
        return core.pushes();
    }

    @Bean
    HeartbeatMonitor beatMonitor(Foundation foundation) {
        return foundation.beats();
    }

    @Bean
    Operators operators(Core core) {
        return core.operators();
    }

    @Bean
    UdpEndpoint udpEndpoint(
            RegistryProperties properties,
            RegistryLoop loop,
            SystemClock clock,
            Switches switches,
            NodeThreads threads) {
        return new UdpEndpoint(
                properties.address(),
                loop,
                loop::post,
                clock::nanos,
                switches::pushCacheMillis,
                properties.push().settle(),
                threads.datagrams());
    }

    @Bean
    HttpSubscriptions httpSubscriptions(RegistryLoop loop, DistroClock clock, PushService pushes, UdpEndpoint udp) {
        return new HttpSubscriptions(loop, clock, pushes, udp);
    }

    @Bean
    EmptyServiceSweep emptyServiceSweep(
            RegistryLoop loop,
            DistroClock clock,
            ServiceManager services,
            PersistentStore store,
            RegistryProperties properties) {
        return new EmptyServiceSweep(loop, clock, services, store, properties.emptyServiceExpireAfter());
    }

    @Bean
    OverrideWatch overrideWatch(
            RegistryLoop loop,
            DistroClock clock,
            ServiceManager services,
            PersistentStore store,
            PersistentLog log,
            Readiness readiness,
            DistroProtocol<ServiceKey, ClientData> distro,
            RegistryProperties properties) {
        return new OverrideWatch(
                loop,
                clock,
                services,
                store,
                log,
                readiness::isServing,
                distro::seesMajority,
                properties.incarnationGap(),
                properties.distro().ownerLease());
    }

    @Bean
    WarmRestart warmRestart(
            RegistryProperties properties,
            RegistryLoop loop,
            DistroClock clock,
            DistroProtocol<ServiceKey, ClientData> distro,
            NodeThreads threads) {
        return new WarmRestart(
                properties.dataDir(),
                properties.distro().snapshotInterval(),
                properties.distro().ownerLease(),
                loop,
                clock,
                distro,
                threads.disk());
    }

    @Bean
    InstanceJournal instanceJournal(RegistryLoop loop, NodeThreads threads) {
        return new InstanceJournal(loop, threads.disk()::execute);
    }

    @Bean
    RegistryMetrics registryMetrics(
            MeterRegistry meters,
            Foundation foundation,
            RegistryLoop loop,
            ServiceManager services,
            ClientManager clients,
            HeartbeatMonitor beats,
            PushService pushes,
            PushMetrics figures,
            HttpSubscriptions http,
            UdpEndpoint udp,
            GrpcCounters grpc,
            MassLossProtection guard,
            AccessPolicy access,
            DenialReport refusals,
            PersistentStore store,
            RegistryProperties properties) {
        RegistryMetrics metrics = new RegistryMetrics(meters);
        metrics.gauge("registry.persistent.bytes", store, PersistentStore::bytes);
        metrics.counter("registry.access.refused", access, AccessPolicy::refused);
        metrics.counter("registry.access.reported", refusals, DenialReport::count);
        metrics.bind(loop, services, clients, beats, pushes, figures, http, udp);
        metrics.bind(guard);
        metrics.counter(
                "registry.listener.failures",
                foundation,
                each -> each.replicas().failures() + each.events().failures());
        MemberLookup lookup = properties.cluster().lookup();
        if (lookup != null) {
            metrics.counter("registry.cluster.lookup.errors", lookup, MemberLookup::errors);
        }
        metrics.counters("registry.grpc.requests", "type", grpc.requests());
        metrics.counters("registry.grpc.rejections", "reason", grpc.rejections());
        metrics.counters("registry.grpc.events", "event", grpc.streams());
        return metrics;
    }

    @Bean
    CoreLifecycle coreLifecycle(
            Core core,
            InstanceJournal journal,
            WarmRestart warm,
            OverrideWatch overrides,
            HttpSubscriptions http,
            UdpEndpoint udp,
            EmptyServiceSweep sweep,
            PersistentLog log,
            HealthChecks checks,
            AuditLog recorder,
            HealthWatch health,
            ProblemWatch problems,
            ConfigPolls polls,
            NodeIdentity node,
            NodeThreads threads) {
        core.connect(List.of(journal, warm, checks, overrides, recorder, health, polls));
        return new CoreLifecycle(
                warm, core.replication(), http, udp, sweep, overrides, log, recorder, problems, node, threads);
    }
}
