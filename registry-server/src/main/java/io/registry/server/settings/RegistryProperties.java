package io.registry.server.settings;

import io.registry.distro.DistroConfig;
import io.registry.distro.model.NodeId;
import io.registry.server.api.admin.NodeInfo;
import io.registry.server.audit.AuditConfig;
import io.registry.server.core.balance.BalanceConfig;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.push.PushConfig;
import io.registry.server.core.service.MassLossConfig;
import io.registry.server.dns.DnsConfig;
import io.registry.server.grpc.GrpcConfig;
import io.registry.server.health.AllowedNetworks;
import io.registry.server.health.CheckHeaders;
import io.registry.server.health.CheckResolver;
import io.registry.server.health.NetworkProbe;
import io.registry.server.http.servlet.ExtraPort;
import io.registry.server.mirror.sync.MirrorConfig;
import io.registry.server.net.SocketTls;
import io.registry.server.net.ip.IpAddresses;
import io.registry.server.notify.NotifyConfig;
import io.registry.server.peer.PeerConfig;
import io.registry.server.raft.RaftConfig;
import io.registry.server.storage.BackupSchedule;
import io.registry.server.storage.NodeIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/**
 * All settings of the server. Each has a default; a value that is out of range, malformed or unknown stops the start.
 * The manual explains each setting, and a test pins their names and defaults.
 *
 * @param port the HTTP port; 0 for any free one
 * @param backups null unless backups are scheduled
 * @param mirror null unless this member mirrors another registry
 * @param incarnationGap how long an instance may be absent before its overrides are dropped
 * @param dns null unless its port is set
 * @param readyFile null unless readiness is also shown by a file
 * @param rehearsal whether the process serves a few requests of its own and exits, to train a class archive
 * @param placeholders the names of the secrets that have the text of a placeholder
 */
public record RegistryProperties(
        InetAddress address,
        int port,
        Path dataDir,
        boolean dataDirMoved,
        Grpc grpc,
        Raft raft,
        ClusterSettings cluster,
        HeapShares heap,
        GrpcConfig grpcConfig,
        LimitSettings limits,
        PushConfig push,
        Distro distro,
        BalanceConfig balance,
        Duration unreadyBeforeStop,
        MassLossConfig massLoss,
        AuditConfig audit,
        @Nullable BackupSchedule backups,
        boolean awaitRestore,
        @Nullable MirrorConfig mirror,
        NotifyConfig notifications,
        TlsSettings tls,
        HealthCheck healthCheck,
        Duration emptyServiceExpireAfter,
        Duration incarnationGap,
        boolean prometheusDiscovery,
        boolean refuseMalformed,
        boolean cipherAes,
        AccessSettings access,
        @Nullable DnsConfig dns,
        Optional<ExtraPort> probes,
        @Nullable Path readyFile,
        Optional<ExtraPort> eureka,
        boolean rehearsal,
        List<String> placeholders) {

    static final int PORT = 8848;
    private static final int SDK_OFFSET = 1000;
    private static final int CLUSTER_OFFSET = 1001;
    private static final int RAFT_OFFSET = -1000;
    private static final Duration MILLI = Duration.ofMillis(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    /** Reads every setting and rejects unknown ones. */
    public static RegistryProperties read(Settings settings) {
        InetAddress address = settings.address("server.address", "127.0.0.1");
        int port = settings.port("server.port", PORT);
        Path dataDir = settings.directory("registry.data-dir", "./data");
        boolean moved = settings.bool("registry.data-dir-moved", false);
        Grpc grpc = Grpc.read(settings, port);
        Raft raft = Raft.read(settings, port);
        ClusterSettings cluster = ClusterSettings.read(settings, address, port, dataDir);
        HeapShares heap = HeapShares.ofThisJvm();
        GrpcConfig grpcConfig = GrpcSettings.read(settings, address, grpc, heap);
        LimitSettings limits = LimitSettings.read(settings, heap);
        RegistryProperties properties = new RegistryProperties(
                address,
                port,
                dataDir,
                moved,
                grpc,
                raft,
                cluster,
                heap,
                grpcConfig,
                limits,
                readPush(settings, limits.subscriptionBytes()),
                Distro.read(settings),
                BalanceSettings.read(settings),
                settings.duration(
                        "registry.shutdown.unready-for", Duration.ofSeconds(3), Duration.ZERO, Duration.ofMinutes(5)),
                readMassLoss(settings, limits.node()),
                AuditSettings.read(settings, dataDir, raft.diskReserve()),
                BackupSettings.read(settings, raft.diskReserve()),
                settings.bool("registry.backup.await-restore", false),
                MirrorSettings.read(settings),
                NotifySettings.read(settings, limits.configuration().history().versions()),
                TlsSettings.read(settings),
                HealthCheck.read(settings),
                settings.duration("registry.empty-service.expire-after", MINUTE, SECOND, HOUR.multipliedBy(24)),
                settings.duration("registry.override.incarnation-gap", MINUTE, SECOND, HOUR.multipliedBy(24)),
                settings.bool("registry.prometheus-sd.enabled", true),
                settings.bool("registry.config.refuse-malformed", false),
                settings.bool("registry.config.cipher-aes", false),
                AccessSettings.read(settings, address),
                DnsSettings.read(settings, address),
                ProbeSettings.read(settings),
                settings.optionalPath("registry.probes.ready-file", "a file"),
                EurekaSettings.read(settings),
                settings.bool("registry.rehearsal", false),
                settings.placeholders());
        settings.refuseUnknown();
        settings.refuseEqualPorts();
        GrpcSettings.checkUnfinished(settings, grpcConfig);
        heap.checkText(limits.configuration().textBytes(), settings);
        properties.checkTransport(settings);
        DnsSettings.checkPublished(
                settings, properties.dns(), properties.access().config());
        return properties;
    }

    private static PushConfig readPush(Settings settings, long subscriptionBytes) {
        return new PushConfig(
                settings.duration("registry.push.gather", Duration.ofMillis(20), Duration.ZERO, MINUTE),
                settings.duration("registry.push.max-delay", Duration.ofMillis(3_500), Duration.ZERO, MINUTE),
                settings.duration("registry.push.settle", Duration.ofMillis(50), Duration.ZERO, SECOND),
                settings.duration("registry.push.ack-timeout", Duration.ofSeconds(5), Duration.ofMillis(100), MINUTE),
                settings.duration("registry.push.retry-delay", SECOND, MILLI, MINUTE),
                subscriptionBytes);
    }

    /**
     * The gRPC ports; 0 for any free one. Clients compute the SDK port as the HTTP port + 1000. A standalone node opens
     * no cluster port.
     */
    public record Grpc(int sdkPort, int clusterPort, int workers) {

        static Grpc read(Settings settings, int port) {
            return new Grpc(
                    settings.port("registry.grpc.sdk-port", derived(port, SDK_OFFSET)),
                    settings.port("registry.grpc.cluster-port", derived(port, CLUSTER_OFFSET)),
                    settings.integer("registry.grpc.workers", 2, 1, 256));
        }
    }

    /**
     * The Raft log.
     *
     * @param port not opened by a standalone node
     * @param diskReserve free bytes that writes leave on the disk, beside room for a snapshot
     */
    public record Raft(int port, int diskReserve) {

        /** Bounds the replay at a restart to well below a second. */
        private static final int ENTRIES_PER_SNAPSHOT = 20_000;

        static Raft read(Settings settings, int port) {
            return new Raft(
                    settings.port("registry.raft.port", derived(port, RAFT_OFFSET)),
                    settings.bytes(
                            "registry.raft.disk-reserve",
                            DataSize.ofMegabytes(64),
                            DataSize.ofBytes(0),
                            DataSize.ofMegabytes(2_000)));
        }
    }

    /**
     * The timing and transport of Distro. The times apply to a standalone node too.
     *
     * @param ownerLease how long records outlive their owner or a restart while their clients reconnect
     * @param drainGrace how long the records of a migrated connection stay
     * @param overHttp whether members use their HTTP ports instead of the cluster port
     */
    public record Distro(Duration ownerLease, Duration drainGrace, Duration snapshotInterval, boolean overHttp) {

        private static final String HTTP = "http";

        static Distro read(Settings settings) {
            return new Distro(
                    settings.duration("registry.distro.owner-lease", MINUTE, SECOND, HOUR),
                    settings.duration("registry.distro.drain-grace", Duration.ofSeconds(30), MILLI, MINUTE),
                    settings.duration("registry.distro.snapshot-interval", Duration.ofSeconds(10), SECOND, HOUR),
                    settings.choice("registry.distro.transport", "grpc", List.of("grpc", HTTP))
                            .equals(HTTP));
        }

        public DistroConfig config() {
            DistroConfig standard = DistroConfig.defaults();
            return new DistroConfig(
                    ownerLease,
                    drainGrace,
                    standard.tombstoneTtl(),
                    standard.tombstoneTtlAway(),
                    standard.tombstonesMax(),
                    standard.withdrawalQuiet(),
                    standard.withdrawalRefusal(),
                    standard.driftAlarm(),
                    standard.sync());
        }
    }

    /** The protection retains no more instances than the node may hold. */
    private static MassLossConfig readMassLoss(Settings settings, NodeLimits limits) {
        MassLossConfig standard = MassLossConfig.defaults();
        return new MassLossConfig(
                settings.bool("registry.loss-guard.enabled", standard.enabled()),
                settings.integer("registry.loss-guard.percent", standard.percent(), 1, 99),
                settings.integer("registry.loss-guard.instances", standard.instances(), 2, LimitSettings.MANY),
                settings.integer("registry.loss-guard.addresses", standard.addresses(), 1, 1_000),
                settings.duration("registry.loss-guard.window", standard.window(), SECOND, MINUTE.multipliedBy(5)),
                settings.duration("registry.loss-guard.hold", standard.hold(), SECOND, HOUR),
                limits.instances());
    }

    /**
     * Restrictions on active health checks.
     *
     * @param networks the allowed targets in CIDR notation; empty for all. Link-local, multicast and unspecified
     *     addresses are never allowed
     * @param headers the headers that HTTP checks may send
     */
    public record HealthCheck(List<String> networks, List<String> headers) {

        static HealthCheck read(Settings settings) {
            return new HealthCheck(
                    settings.networks("registry.health-check.networks", List.of()),
                    settings.list("registry.health-check.headers", CheckHeaders.DEFAULT.allowed()));
        }

        public NetworkProbe newProbe(CheckResolver resolver) {
            return new NetworkProbe(AllowedNetworks.of(networks), new CheckHeaders(headers), resolver);
        }
    }

    public RaftConfig raftConfig(NodeId node, @Nullable SocketTls tls) {
        return new RaftConfig(
                dataDir.resolve("raft"),
                cluster.name(),
                cluster.self(node, grpc.clusterPort(), raft.port()),
                raft.diskReserve(),
                Raft.ENTRIES_PER_SNAPSHOT,
                cluster.group(address, raft.port(), tls));
    }

    public PeerConfig peerConfig(NodeIdentity node) {
        return new PeerConfig(
                node.id(),
                node.incarnation(),
                cluster.peerSecret(),
                new InetSocketAddress(address, grpc.clusterPort()),
                PeerConfig.Versions.CURRENT,
                PeerConfig.Limits.DEFAULTS);
    }

    public List<ExtraPort> extraPorts() {
        return Stream.of(probes, eureka).flatMap(Optional::stream).toList();
    }

    public boolean peersOverHttp() {
        return distro.overHttp() && !cluster.alone();
    }

    public NodeInfo nodeInfo(long startedMillis) {
        if (isAdvertised()) {
            return new NodeInfo(
                    HostPort.of(cluster.advertise()).bareHost(), port, cluster.advertise(), raft.port(), startedMillis);
        }
        String ip = ownIp();
        return new NodeInfo(ip, port, ip + ":" + port, raft.port(), startedMillis);
    }

    /** Returns the IP address at which others reach this node. May block for a lookup. */
    public String ownIp() {
        InetAddress own = isAdvertised()
                ? OwnAddress.of(address, HostPort.of(cluster.advertise()).bareHost())
                : OwnAddress.of(address);
        return own.getHostAddress();
    }

    private boolean isAdvertised() {
        InetAddress literal =
                IpAddresses.literal(HostPort.of(cluster.advertise()).bareHost());
        return !cluster.alone() && (literal == null || !literal.isAnyLocalAddress());
    }

    /** The names by which browsers may reach the node without a login. */
    public List<String> hostNames() {
        List<String> names = new ArrayList<>(access.hosts());
        names.add(HostPort.of(cluster.advertise()).host());
        return names;
    }

    /** The HTTP transport between members does not support TLS, and Java checks no certificate for a name with underscores. */
    private void checkTransport(Settings settings) {
        boolean callsWithTls =
                tls.cluster() == TlsSettings.Cluster.PREFERRED || tls.cluster() == TlsSettings.Cluster.REQUIRED;
        if (callsWithTls && !cluster.alone() && cluster.advertise().contains("_")) {
            throw settings.refusal(
                    ClusterSettings.ADVERTISE,
                    cluster.advertise(),
                    "with registry.tls.cluster, a host name without underscores");
        }
        if (tls.http() && distro.overHttp()) {
            throw settings.refusal("registry.tls.http", "required", "off, with registry.distro.transport=http");
        }
        if (tls.cluster() != TlsSettings.Cluster.OFF && distro.overHttp()) {
            throw settings.refusal(
                    TlsSettings.CLUSTER,
                    tls.cluster().name().toLowerCase(Locale.ROOT),
                    "off, with registry.distro.transport=http, which has no cluster port");
        }
    }

    /** If the HTTP port is 0 (any free one), so are the others. */
    private static int derived(int port, int offset) {
        return port == 0 ? 0 : port + offset;
    }
}
