package io.registry.server.boot;

import io.registry.proto.codec.Pushes;
import io.registry.server.api.admin.AccountFeature;
import io.registry.server.api.admin.ClusterFeature;
import io.registry.server.api.admin.MaintenanceFeature;
import io.registry.server.api.admin.MonitoringFeature;
import io.registry.server.api.admin.NodeInfo;
import io.registry.server.api.config.ConfigFeature;
import io.registry.server.api.naming.NamingFeature;
import io.registry.server.auth.AccessConfig;
import io.registry.server.cli.AboutCommand;
import io.registry.server.console.ConsoleFeature;
import io.registry.server.core.Core;
import io.registry.server.core.LocalState;
import io.registry.server.core.balance.Evacuation;
import io.registry.server.core.balance.MemberLoads;
import io.registry.server.core.balance.Rebalancer;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.member.Members;
import io.registry.server.dns.DnsFeature;
import io.registry.server.eureka.EurekaFeature;
import io.registry.server.feature.NodeContext;
import io.registry.server.grpc.GrpcCounters;
import io.registry.server.grpc.GrpcFeature;
import io.registry.server.grpc.SdkServer;
import io.registry.server.health.CheckHeaders;
import io.registry.server.health.HealthFeature;
import io.registry.server.ldap.LdapFeature;
import io.registry.server.metrics.CoreMeters;
import io.registry.server.metrics.PushMetrics;
import io.registry.server.mirror.MirrorFeature;
import io.registry.server.net.ip.IpNetworks;
import io.registry.server.notify.NotifyFeature;
import io.registry.server.oidc.OidcFeature;
import io.registry.server.raft.RaftLog;
import io.registry.server.settings.HeapShares;
import io.registry.server.settings.RegistryProperties;
import io.registry.server.storage.BackupSource;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.Restore;
import io.registry.server.traffic.TrafficFeature;
import io.registry.server.udp.UdpFeature;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.event.Level;

/** Builds and lists the features. The node itself opens the gRPC port, and moves the clients away when it stops. */
record NodeFeatures(Features all, SdkServer grpc, Rebalancer rebalancer) {

    static NodeFeatures create(
            NodeBase base,
            ReplicatedState state,
            NodeDiagnostics diagnostics,
            NodeCapacity capacity,
            NodeAuth auth,
            BiConsumer<String, Level> setLogLevel) {
        RegistryProperties properties = base.properties();
        HeapShares heap = properties.heap();
        NodeInfo info = base.info();
        Core core = state.core();
        NodeContext context = new NodeContext(
                core,
                state.configuration(),
                state.log(),
                state.members(),
                auth.policy(),
                diagnostics.audit(),
                base.clock(),
                base.clock()::nanos,
                base.threads());

        // The features whose parts others need.
        GrpcFeature sdk = sdk(context, base, capacity.grpc);
        UdpFeature udp =
                new UdpFeature(context, properties.address(), properties.push().settle());
        DnsFeature dns = new DnsFeature(context, properties.dns(), properties::ownIp);
        ConfigFeature config = new ConfigFeature(
                context,
                state.clocks(),
                heap.longPolls(properties.limits().subscriptionBytes()),
                capacity.httpLimits.polls(),
                heap.encodedChars(),
                heap.textCache());
        HealthFeature health =
                new HealthFeature(context, properties.healthCheck().newProbe(capacity.checkResolver));
        ClusterFeature cluster = cluster(context, base, state, sdk.server());
        SubscriberSearch subscribers = new SubscriberSearch(
                core.local().clock(),
                core.clients(),
                core.pushes(),
                udp.subscriptions(),
                state.members(),
                base.threads().lists());
        NotifyFeature notify = new NotifyFeature(
                context,
                properties.notifications(),
                properties.cluster().name(),
                properties.dataDir(),
                diagnostics.everywhere(),
                diagnostics.sick());
        MaintenanceFeature maintenance = maintenance(context, base, state.raft(), auth, setLogLevel);
        ConsoleFeature.Sources shown = new ConsoleFeature.Sources(
                udp.subscriptions(),
                config.polls(),
                diagnostics.recent(),
                diagnostics.sick(),
                health.results(),
                state.sampler(),
                properties.access().config(),
                auth.denials(),
                dns::nameOf,
                notify::targets,
                properties.mirror() != null,
                AboutCommand.version(),
                info.startedMillis(),
                maintenance::latestBackupMillis,
                base.tls()::expiresAtMillis);

        CoreMeters coreMeters = new CoreMeters(core, state.pushMetrics());
        coreMeters.bind(base.meters());
        coreMeters.bindNacosNames(base.meters(), udp.subscriptions(), udp::failed);

        Features all = new Features(
                sdk,
                udp,
                dns,
                config,
                health,
                new NamingFeature(
                        context,
                        udp.subscriptions(),
                        subscribers,
                        properties.grpcConfig().transport().compressLists(),
                        new CheckHeaders(properties.healthCheck().headers())::check),
                new TrafficFeature(context),
                new EurekaFeature(context, Math::random, heap.allInstances()),
                monitoring(context, base, diagnostics, subscribers, state.pushMetrics()),
                new MirrorFeature(context, properties.mirror(), properties.massLoss(), heap.mirrorLists()),
                notify,
                cluster,
                new AccountFeature(
                        context,
                        auth.accounts(),
                        auth.externalUsers(),
                        auth.external(),
                        auth.logins(),
                        auth.tokens(),
                        auth.secrets(),
                        auth.denials()),
                new LdapFeature(context, properties.access().sources().ldap(), auth.external()),
                new OidcFeature(context, properties.access().sources().oidc(), auth.external(), auth.tokens()),
                maintenance,
                new ConsoleFeature(
                        context,
                        shown,
                        info.address(),
                        auth.http(),
                        capacity.http.permits(),
                        capacity.httpLimits.streams(),
                        capacity.http.counters().streams));
        return new NodeFeatures(all, sdk.server(), cluster.rebalancer());
    }

    private static GrpcFeature sdk(NodeContext context, NodeBase base, GrpcCounters counters) {
        NodeIdentity identity = base.identity();
        return new GrpcFeature(
                context,
                base.properties().grpcConfig(),
                IpNetworks.of(base.properties().access().trustedProxies()),
                base.tls().grpc(),
                counters,
                base.heldBack(),
                new Pushes(base.info().host(), identity.id().toString(), identity.incarnation()),
                new ConnectionIds(RandomGenerator.getDefault().nextLong()),
                base.properties().limits().node().batch(),
                base.properties().heap().textCache());
    }

    private static ClusterFeature cluster(NodeContext context, NodeBase base, ReplicatedState state, SdkServer grpc) {
        RegistryProperties properties = base.properties();
        Core core = state.core();
        LocalState local = core.local();
        Members members = state.members();
        RaftLog raft = state.raft();
        MemberLoads loads = loads(core, members);
        Rebalancer rebalancer = new Rebalancer(
                local.loop(),
                local.clock(),
                ReplicatedState.jitter(),
                members,
                loads,
                core.clients(),
                grpc.connections(),
                properties.balance());
        Evacuation evacuation = new Evacuation(
                local.loop(),
                local.clock(),
                ReplicatedState.jitter(),
                core.clients(),
                grpc.connections(),
                () -> raft.staleness().isBehind(),
                properties.balance().leaveWithin());
        return new ClusterFeature(
                context,
                base.info(),
                raft.changes(),
                raft::finalizeUpgrade,
                state.sampler(),
                loads,
                rebalancer,
                properties.cluster().alone() ? null : evacuation);
    }

    private static MemberLoads loads(Core core, Members members) {
        OperatingSystemMXBean os = ManagementFactory.getOperatingSystemMXBean();
        DoubleSupplier cpu = os instanceof com.sun.management.OperatingSystemMXBean full ? full::getCpuLoad : () -> -1;
        return new MemberLoads(
                members, core.clients(), core.local().readiness()::isReady, os::getSystemLoadAverage, cpu);
    }

    private static MonitoringFeature monitoring(
            NodeContext context,
            NodeBase base,
            NodeDiagnostics diagnostics,
            SubscriberSearch subscribers,
            PushMetrics pushes) {
        RegistryProperties properties = base.properties();
        MonitoringFeature.Config config = new MonitoringFeature.Config(
                base.info(),
                properties.cluster().alone(),
                properties.access().config().clients() == AccessConfig.Login.REQUIRED,
                properties.prometheusDiscovery(),
                properties.heap().allInstances());
        return new MonitoringFeature(
                context,
                config,
                diagnostics.problems(),
                diagnostics.everywhere(),
                diagnostics.progress()::problem,
                subscribers,
                pushes);
    }

    private static MaintenanceFeature maintenance(
            NodeContext context, NodeBase base, RaftLog raft, NodeAuth auth, BiConsumer<String, Level> setLogLevel) {
        RegistryProperties properties = base.properties();
        MaintenanceFeature.Config config = new MaintenanceFeature.Config(
                base.info().address(),
                properties.dataDir(),
                properties.raft().diskReserve(),
                properties.heap().restore(context.log().stateBytesMax()),
                properties.backups());
        // A restore bypasses the size limit: it keeps all that the backup holds.
        Restore restore = new Restore(
                raft,
                context.core().local().store(),
                properties.limits().configuration().history().bytes(),
                auth.tokens().acceptedFor(),
                id -> raft.membership().members().stream()
                        .anyMatch(member -> member.id().value().equals(id)),
                base.clock()::wallMillis);
        Supplier<BackupSource> source = () -> new BackupSource(
                base.clock().wallMillis(),
                properties.cluster().name(),
                base.identity().id().value());
        return new MaintenanceFeature(context, config, setLogLevel, restore, source);
    }
}
