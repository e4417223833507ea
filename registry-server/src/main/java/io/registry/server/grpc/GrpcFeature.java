package io.registry.server.grpc;

import io.registry.proto.codec.Pushes;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.command.Operators;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.metrics.Meters;
import io.registry.server.net.PortTls;
import io.registry.server.net.ip.IpNetworks;
import org.jspecify.annotations.Nullable;

/** The gRPC protocol of the SDKs. The node opens and closes its port, in order with its other ports. */
public final class GrpcFeature implements Feature {

    private final GrpcCounters counters;
    private final SdkServer server;

    /** {@code tls} is null for plain text, and {@code batchMax} the most instances in one request. */
    public GrpcFeature(
            NodeContext node,
            GrpcConfig config,
            IpNetworks trustedProxies,
            @Nullable PortTls tls,
            GrpcCounters counters,
            HeldBack heldBack,
            Pushes pushes,
            ConnectionIds ids,
            int batchMax,
            long textCacheBytes) {
        this.counters = counters;
        Authorizer authorizer = new Authorizer(node.policy(), node.audit());
        Operators operators = node.operators();
        server = SdkServer.over(
                config,
                trustedProxies,
                tls,
                node.readiness(),
                operators.connections(),
                authorizer,
                new NamingCalls(
                        operators.connections(),
                        operators.instances(),
                        node.core().subscriberWait(),
                        node.discovery(),
                        node.clock()::wallMillis,
                        batchMax),
                new ConfigRequests(node.configuration(), node.core().configListeners(), authorizer, textCacheBytes),
                counters,
                heldBack,
                pushes,
                ids,
                node.loop(),
                node.clock()::wallMillis,
                node.nanos());
    }

    public SdkServer server() {
        return server;
    }

    @Override
    public void meters(Meters meters) {
        meters.counters(
                "registry.grpc.requests",
                "Naming and configuration requests over gRPC, by type.",
                "type",
                counters.requests());
        meters.counters(
                "registry.grpc.rejections", "Rejected gRPC requests, by reason.", "reason", counters.rejections());
        meters.counters(
                "registry.grpc.events",
                "Events on the gRPC streams and sockets of clients.",
                "event",
                counters.streams());
        meters.bytes(
                "registry.grpc.unfinished",
                "Memory counted for gRPC requests that have not fully arrived.",
                server::unfinishedBytes);
        meters.bytes(
                "registry.grpc.leaving",
                "Memory counted for gRPC responses and large pushes that clients have not read.",
                server::outboundBytes);
    }
}
