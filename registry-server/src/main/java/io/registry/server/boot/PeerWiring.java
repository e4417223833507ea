package io.registry.server.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroClock;
import io.registry.server.cluster.ClusterMember;
import io.registry.server.cluster.DistroSampler;
import io.registry.server.cluster.MemberLoads;
import io.registry.server.cluster.Membership;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.cluster.Rebalancer;
import io.registry.server.cluster.ServiceDigests;
import io.registry.server.cluster.ServiceRepair;
import io.registry.server.cluster.peer.GrpcLinks;
import io.registry.server.cluster.peer.LinkTransport;
import io.registry.server.cluster.peer.PeerChannel;
import io.registry.server.cluster.peer.PeerConfig;
import io.registry.server.cluster.peer.PeerCounters;
import io.registry.server.cluster.peer.http.DatumServlet;
import io.registry.server.cluster.peer.http.HttpLinks;
import io.registry.server.core.Core;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.command.PeerRequestHandler;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.http.UnreadBodies;
import io.registry.server.metrics.DistroMetrics;
import io.registry.server.metrics.PeerMetrics;
import io.registry.server.net.PeerSecret;
import io.registry.server.storage.NodeIdentity;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.random.RandomGenerator;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Builds what members replicate to one another with, and ask one another. */
@Configuration(proxyBeanMethods = false)
public class PeerWiring {

    /** The same on every member: it is no setting. */
    private static final String CONTEXT_PATH = "/nacos";

    @Bean
    PeerMetrics peerFigures(MeterRegistry meters) {
        return new PeerMetrics(meters);
    }

    /** Where members come in over the HTTP port; nobody does where they have another port. */
    @Bean
    DatumServlet datumServlet() {
        return new DatumServlet(UnreadBodies::giveUp);
    }

    /** Before that of all naming calls, which answers the path as unknown where members do not come in here. */
    @Bean
    ServletRegistrationBean<DatumServlet> datumRegistration(DatumServlet servlet, RegistryProperties properties) {
        ServletRegistrationBean<DatumServlet> registration = new ServletRegistrationBean<>(servlet, DatumServlet.PATH);
        registration.setName("datum");
        registration.setEnabled(isOverHttp(properties));
        return registration;
    }

    private static boolean isOverHttp(RegistryProperties properties) {
        return properties.distro().overHttp() && !properties.cluster().alone();
    }

    @Bean
    HangUp hangUp(DatumServlet servlet, PeerLifecycle peers, RegistryProperties properties) {
        return new HangUp(
                isOverHttp(properties)
                        ? () -> {
                            peers.awaitAcknowledged();
                            servlet.hangUp();
                        }
                        : () -> {});
    }

    @Bean(destroyMethod = "")
    PeerChannel peerChannel(
            RegistryProperties properties,
            TlsCertificates tls,
            DatumServlet servlet,
            NodeIdentity node,
            Membership membership,
            RegistryLoop loop,
            NodeThreads threads,
            SystemClock clock,
            PeerMetrics figures) {
        ClusterSettings cluster = properties.cluster();
        PeerConfig config = new PeerConfig(
                node.id(),
                node.incarnation(),
                new PeerSecret(cluster.name(), cluster.secret()),
                new InetSocketAddress(properties.address(), properties.grpc().clusterPort()),
                PeerConfig.Versions.CURRENT,
                PeerConfig.Limits.DEFAULTS);
        RandomGenerator random = RandomGenerator.getDefault();
        LinkTransport lines = isOverHttp(properties)
                ? new HttpLinks(config, servlet, CONTEXT_PATH)
                : new GrpcLinks(config, tls.cluster());
        return new PeerChannel(
                config,
                lines,
                membership,
                loop::post,
                threads.names(),
                boundMillis -> random.nextLong(boundMillis + 1),
                clock::nanos,
                (peer, counters) -> show(figures, peer, counters));
    }

    private static void show(PeerMetrics figures, NodeId peer, PeerCounters counters) {
        String id = peer.value();
        figures.up(id, counters::isUp);
        figures.counters("messages", id, "direction", counters.messages());
        figures.counters("bytes", id, "direction", counters.bytes());
        figures.counters("drops", id, "reason", counters.drops());
        figures.counters("streams", id, "event", counters.streams());
        figures.counters("calls", id, "outcome", counters.calls());
    }

    @Bean
    DistroSampler distroSampler(RegistryLoop loop, DistroProtocol<ServiceKey, ClientData> distro, DistroClock clock) {
        return new DistroSampler(loop, distro, clock);
    }

    @Bean
    DistroMetrics distroFigures(MeterRegistry meters, DistroSampler sampler, Membership membership) {
        DistroMetrics figures = new DistroMetrics(meters, sampler::latest);
        figures.bind();
        figures.members(others(membership, membership.members()));
        membership.listen(members -> figures.members(others(membership, members)));
        return figures;
    }

    private static List<NodeId> others(Membership membership, List<ClusterMember> members) {
        return members.stream()
                .map(ClusterMember::id)
                .filter(id -> !id.equals(membership.self()))
                .toList();
    }

    @Bean
    ServiceDigests serviceDigests(
            RegistryLoop loop,
            DistroProtocol<ServiceKey, ClientData> distro,
            ServiceManager services,
            Membership membership,
            PeerCalls peers) {
        return new ServiceDigests(loop, distro, services, membership, peers);
    }

    @Bean
    ServiceRepair serviceRepair(
            RegistryLoop loop,
            DistroProtocol<ServiceKey, ClientData> distro,
            ServiceManager services,
            Membership membership,
            PeerCalls peers) {
        return new ServiceRepair(loop, distro, services, membership, peers);
    }

    @Bean
    SubscriberSearch subscriberSearch(
            DistroClock clock,
            ClientManager clients,
            PushService pushes,
            HttpSubscriptions http,
            Membership membership,
            PeerCalls peers,
            NodeThreads threads) {
        return new SubscriberSearch(clock, clients, pushes, http, membership, peers, threads.lists());
    }

    @Bean
    PeerLifecycle peerLifecycle(
            PeerChannel channel,
            RegistryProperties properties,
            Core core,
            ServiceDigests digests,
            MemberLoads loads,
            Rebalancer rebalancer,
            ServiceRepair repair,
            SubscriberSearch search,
            ProblemWatch problems,
            PeerMetrics figures) {
        boolean inCluster = !properties.cluster().alone();
        if (inCluster) {
            figures.counter("refused", channel.refusals());
            figures.counter("unknown", channel.unknown());
        }
        PeerRequestHandler desk = new PeerRequestHandler(
                core.operators().router(),
                digests,
                core.subscriberWait(),
                loads,
                rebalancer,
                repair,
                search,
                problems::now);
        return new PeerLifecycle(
                channel, core.replication(), inCluster, isOverHttp(properties), new CoreReceiver(core), desk);
    }

    /** Gives what members say to the core. */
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
