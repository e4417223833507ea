package io.registry.server.boot;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.registry.proto.codec.Pushes;
import io.registry.server.audit.AuditLog;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.Core;
import io.registry.server.core.command.Operators;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.command.SubscriberWait;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.ServiceCatalog;
import io.registry.server.diagnostics.DeniedCalls;
import io.registry.server.grpc.Authorizer;
import io.registry.server.grpc.ConfigAcceptor;
import io.registry.server.grpc.GrpcConfig;
import io.registry.server.grpc.GrpcCounters;
import io.registry.server.grpc.NamingCalls;
import io.registry.server.grpc.SdkServer;
import io.registry.server.http.admin.NodeInfo;
import io.registry.server.storage.NodeIdentity;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Builds the port that SDKs connect to. */
@Configuration(proxyBeanMethods = false)
public class GrpcWiring {

    @Bean
    GrpcConfig grpcConfig(RegistryProperties properties) {
        GrpcConfig.Transport transport = GrpcConfig.Transport.DEFAULTS;
        RegistryProperties.Limits limits = properties.limits();
        RegistryProperties.Connection connection = properties.connection();
        return new GrpcConfig(
                properties.address().getHostAddress(),
                properties.grpc().sdkPort(),
                new GrpcConfig.Transport(
                        properties.grpc().workers(),
                        limits.grpcMessageBytes(),
                        limits.grpcHeaderBytes(),
                        limits.callsPerConnection(),
                        transport.readyBytes()),
                new GrpcConfig.Limits(
                        limits.connections(),
                        limits.connectionsPerAddress(),
                        limits.connectionsPerApplication(),
                        limits.connectionsPending(),
                        connection.setupTimeout()),
                new GrpcConfig.Unfinished(limits.grpcUnfinishedPerConnectionBytes(), limits.grpcUnfinishedBytes()),
                new GrpcConfig.Idle(
                        connection.idleCheckInterval(),
                        connection.idleProbeAfter(),
                        connection.probeWait(),
                        connection.blockedAfter()));
    }

    @Bean
    GrpcCounters grpcCounters() {
        return new GrpcCounters();
    }

    @Bean(destroyMethod = "")
    SdkServer sdkServer(
            GrpcConfig config,
            TlsCertificates tls,
            Readiness readiness,
            Operators operators,
            SubscriberWait subscribers,
            ServiceCatalog catalog,
            ConfigOperator configuration,
            Core core,
            AccessPolicy access,
            AuditLog recorder,
            DeniedCalls refused,
            GrpcCounters counters,
            NodeInfo self,
            NodeIdentity node,
            RegistryLoop loop,
            SystemClock clock,
            RegistryProperties properties) {
        NamingCalls calls = new NamingCalls(
                operators.connections(),
                operators.instances(),
                subscribers,
                catalog,
                properties.limits().node().batch());
        Authorizer door = new Authorizer(access, recorder.andThen(refused));
        return SdkServer.over(
                config,
                tls.grpc(),
                readiness,
                operators.connections(),
                door,
                calls,
                new ConfigAcceptor(configuration, core.configuration(), door),
                counters,
                new Pushes(self.ip(), node.id().toString(), node.incarnation()),
                loop,
                clock::wallMillis,
                clock::nanos);
    }

    @Bean
    MeterBinder unfinishedMessages(SdkServer server) {
        return meters -> Gauge.builder("registry.grpc.unfinished", server, SdkServer::unfinishedBytes)
                .baseUnit("bytes")
                .register(meters);
    }

    @Bean
    MeterBinder leavingMessages(SdkServer server) {
        return meters -> Gauge.builder("registry.grpc.leaving", server, SdkServer::leavingBytes)
                .baseUnit("bytes")
                .register(meters);
    }

    @Bean
    GrpcLifecycle grpcLifecycle(SdkServer server) {
        return new GrpcLifecycle(server, GrpcLifecycle.DRAIN_WITHIN);
    }
}
