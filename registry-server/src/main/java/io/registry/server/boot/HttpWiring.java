package io.registry.server.boot;

import io.registry.server.audit.AuditLog;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.cluster.ClusterChanges;
import io.registry.server.cluster.DistroSampler;
import io.registry.server.cluster.MemberLoads;
import io.registry.server.cluster.Membership;
import io.registry.server.cluster.Rebalancer;
import io.registry.server.cluster.ServiceDigests;
import io.registry.server.cluster.ServiceRepair;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.MassLossOperator;
import io.registry.server.core.command.NamespaceOperator;
import io.registry.server.core.command.Operators;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.command.SwitchOperator;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.ConfigReaders;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.MassLossProtection;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.ServiceCatalog;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.BodyBudget;
import io.registry.server.http.Gate;
import io.registry.server.http.NamingServlet;
import io.registry.server.http.PageBody;
import io.registry.server.http.Routes;
import io.registry.server.http.admin.AuditRoutes;
import io.registry.server.http.admin.BackupRoutes;
import io.registry.server.http.admin.ClientRoutes;
import io.registry.server.http.admin.DistroRoutes;
import io.registry.server.http.admin.LoaderRoutes;
import io.registry.server.http.admin.LogRoutes;
import io.registry.server.http.admin.MemberRoutes;
import io.registry.server.http.admin.MembershipRoutes;
import io.registry.server.http.admin.MetricsRoutes;
import io.registry.server.http.admin.NamespaceRoutes;
import io.registry.server.http.admin.NodeInfo;
import io.registry.server.http.admin.ProbeRoutes;
import io.registry.server.http.admin.ProblemRoutes;
import io.registry.server.http.admin.PrometheusRoutes;
import io.registry.server.http.admin.ReadinessFilter;
import io.registry.server.http.admin.ServerStateRoutes;
import io.registry.server.http.admin.SwitchRoutes;
import io.registry.server.http.admin.VerifyRoutes;
import io.registry.server.http.config.ConfigPolls;
import io.registry.server.http.config.ConfigRoutes;
import io.registry.server.http.naming.AdminInstanceRoutes;
import io.registry.server.http.naming.AdminServiceRoutes;
import io.registry.server.http.naming.BeatRoutes;
import io.registry.server.http.naming.CatalogRoutes;
import io.registry.server.http.naming.ClientInstanceRoutes;
import io.registry.server.http.naming.ClusterRoutes;
import io.registry.server.http.naming.FormInstances;
import io.registry.server.http.naming.FormServices;
import io.registry.server.http.naming.HeartbeatApi;
import io.registry.server.http.naming.InstanceListApi;
import io.registry.server.http.naming.MassLossRoutes;
import io.registry.server.http.naming.OverrideRoutes;
import io.registry.server.http.naming.SubscriberList;
import io.registry.server.http.naming.V1InstanceRoutes;
import io.registry.server.http.naming.V1ServiceRoutes;
import io.registry.server.metrics.PushMetrics;
import io.registry.server.raft.RaftLog;
import io.registry.server.storage.BackupSource;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.Restore;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Builds the HTTP adapter: the table of routes, and the one servlet over it. */
@Configuration(proxyBeanMethods = false)
@Import({HttpWiring.NamingRoutes.class, HttpWiring.OperatorRoutes.class})
public class HttpWiring {

    /** What all bodies that are under way may take together, in bytes: a small part of the smallest sensible heap. */
    private static final long BODIES_BYTES_MAX = 64L * 1024 * 1024;

    @Bean
    InstanceListApi listing(
            ServiceManager services, HttpSubscriptions subscriptions, Switches switches, ReferenceTime time) {
        return new InstanceListApi(services, subscriptions, switches, time);
    }

    @Bean
    SubscriberList subscriberList(SubscriberSearch search) {
        return new SubscriberList(search);
    }

    @Bean
    ClientCatalog clientCatalog(ClientManager clients, ServiceManager services, PersistentStore store) {
        return new ClientCatalog(clients, services, store);
    }

    @Bean
    NodeInfo self(RegistryProperties properties) throws UnknownHostException {
        InetAddress address = properties.address();
        // Bound to every address, the node still needs one by which it is known.
        String ip =
                address.isAnyLocalAddress() ? InetAddress.getLocalHost().getHostAddress() : address.getHostAddress();
        return new NodeInfo(ip, properties.port(), properties.raft().port(), System.currentTimeMillis());
    }

    @Bean
    Routes routes(NamingRoutes naming, OperatorRoutes operating) {
        Routes routes = new Routes();
        naming.addTo(routes);
        operating.addTo(routes);
        return routes;
    }

    /** The calls about instances and services. */
    record NamingRoutes(
            Operators operators,
            ServiceManager services,
            ServiceCatalog catalog,
            InstanceListApi listing,
            SubscriberList subscribers,
            Switches switches,
            MassLossRoutes holds) {

        void addTo(Routes routes) {
            HeartbeatApi beating = new HeartbeatApi(operators.instances());
            FormInstances instances = new FormInstances(operators.instances(), switches);
            FormServices forms = new FormServices(operators.services());

            new V1InstanceRoutes(operators.instances(), services, listing, switches).addTo(routes);
            new BeatRoutes(beating).addTo(routes);
            new V1ServiceRoutes(operators.services(), catalog, subscribers).addTo(routes);
            new CatalogRoutes(services, catalog).addTo(routes);
            new ClusterRoutes(operators.services()).addTo(routes);

            new io.registry.server.http.naming.V2InstanceRoutes(
                            operators.instances(), services, listing, beating, instances)
                    .addTo(routes);
            new io.registry.server.http.naming.V2ServiceRoutes(forms, services, catalog).addTo(routes);

            new ClientInstanceRoutes(instances, operators.instances(), services).addTo(routes);
            new AdminInstanceRoutes(instances, operators.instances(), services).addTo(routes);
            new AdminServiceRoutes(forms, catalog, subscribers).addTo(routes);
            new OverrideRoutes(operators.overrides()).addTo(routes);
            holds.addTo(routes);
        }
    }

    @Bean
    ConfigPolls configPolls(
            ConfigOperator configuration, AccessPolicy policy, RegistryLoop loop, RegistryProperties properties) {
        long heap = Runtime.getRuntime().maxMemory();
        return new ConfigPolls(
                configuration, policy, loop, Math.min(properties.limits().subscriptionBytes(), heap / 8));
    }

    @Bean
    ConfigRoutes configRoutes(ConfigOperator configuration, ConfigPolls polls, AuditLog recorder) {
        return new ConfigRoutes(configuration, polls, recorder);
    }

    /** Until then they go on waiting, for whoever is answered asks again at once. */
    @Bean
    HangUp heldPolls(ConfigPolls polls) {
        return new HangUp(polls::release);
    }

    /** The calls of operators and of machines that watch. */
    record OperatorRoutes(
            Readiness readiness,
            ServiceManager services,
            ClientManager clients,
            ClientCatalog catalog,
            PushService pushes,
            PushMetrics figures,
            SubscriberSearch subscribers,
            ReferenceTime time,
            Switches switches,
            PersistentLog log,
            PersistentStore store,
            RegistryProperties properties,
            NodeInfo self,
            LoggingSystem logging,
            BackupRoutes backups,
            Membership membership,
            MembershipRoutes members,
            DistroSampler sampler,
            DistroRoutes distro,
            MemberLoads loads,
            Rebalancer rebalancer,
            VerifyRoutes verify,
            AccessWiring.AccessRoutes access,
            AuditRoutes flight,
            ProblemRoutes problems,
            ConfigRoutes configuration) {

        void addTo(Routes routes) {
            new ProbeRoutes(readiness, services, self.port()).addTo(routes);
            new MetricsRoutes(readiness, services, clients, catalog, pushes, figures).addTo(routes);
            new SwitchRoutes(new SwitchOperator(log, switches), switches).addTo(routes);
            new ClientRoutes(catalog, subscribers, time).addTo(routes);
            new NamespaceRoutes(new NamespaceOperator(log, store, services)).addTo(routes);
            backups.addTo(routes);
            new MemberRoutes(self, membership, sampler).addTo(routes);
            members.addTo(routes);
            distro.addTo(routes);
            verify.addTo(routes);
            flight.addTo(routes);
            problems.addTo(routes);
            configuration.addTo(routes);
            new ServerStateRoutes(self, properties.access().config().clients() == AccessConfig.Login.REQUIRED)
                    .addTo(routes);
            access.addTo(routes);
            new LogRoutes((logger, level) -> logging.setLogLevel(logger, LogLevel.valueOf(level.name()))).addTo(routes);
            new LoaderRoutes(clients, loads, rebalancer).addTo(routes);
            if (properties.prometheusDiscovery()) {
                long bytesMax =
                        Math.max(PageBody.BYTES_MAX, Runtime.getRuntime().maxMemory() / 16);
                new PrometheusRoutes(services, bytesMax).addTo(routes);
            }
        }
    }

    @Bean
    BackupRoutes backupRoutes(
            PersistentStore store,
            RaftLog log,
            ConfigReaders readers,
            Readiness readiness,
            RegistryProperties properties,
            NodeIdentity node,
            SystemClock clock) {
        String cluster = properties.cluster().name();
        String id = node.id().value();
        return new BackupRoutes(
                store,
                new Restore(log, store, readers::all),
                readiness,
                () -> new BackupSource(clock.wallMillis(), cluster, id),
                clock::nanos,
                new BackupRoutes.Place(
                        properties.dataDir(),
                        properties.raft().diskReserve(),
                        Runtime.getRuntime().maxMemory() / 4));
    }

    @Bean
    MembershipRoutes membershipRoutes(Membership membership, ClusterChanges changes) {
        return new MembershipRoutes(membership, changes);
    }

    @Bean
    DistroRoutes distroRoutes(
            DistroSampler sampler, ServiceDigests digests, Operators operators, Membership membership, NodeInfo self) {
        return new DistroRoutes(sampler, digests, operators.router(), membership, self);
    }

    @Bean
    MassLossRoutes holdRoutes(RegistryLoop loop, MassLossProtection guard) {
        return new MassLossRoutes(new MassLossOperator(loop, guard));
    }

    @Bean
    VerifyRoutes verifyRoutes(ServiceRepair repair, ServiceManager services) {
        return new VerifyRoutes(repair, services);
    }

    @Bean
    Gate gate(Readiness readiness, Switches switches) {
        return new ReadinessFilter(readiness, switches);
    }

    @Bean
    ServletRegistrationBean<NamingServlet> namingServlet(
            Routes routes, Gate gate, AuthFilter admission, NodeIdentity node, RegistryProperties properties) {
        BodyBudget bodies = new BodyBudget(properties.limits().httpBodyBytes(), BODIES_BYTES_MAX);
        ServletRegistrationBean<NamingServlet> servlet = new ServletRegistrationBean<>(
                new NamingServlet(routes, gate, admission, bodies, node.id() + "-" + node.incarnation()),
                "",
                "/v1/*",
                "/v2/*",
                "/v3/*",
                "/prometheus",
                "/prometheus/*");
        servlet.setName("naming");
        servlet.setLoadOnStartup(1);
        return servlet;
    }
}
