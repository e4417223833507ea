package io.registry.server.settings;

import io.registry.proto.envelope.ClientMessageLimit;
import io.registry.proto.envelope.Methods;
import io.registry.server.grpc.GrpcConfig;
import java.net.InetAddress;
import java.time.Duration;
import org.springframework.util.unit.DataSize;

/** Reads the timeouts and limits of the gRPC port for clients. */
final class GrpcSettings {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private GrpcSettings() {}

    static GrpcConfig read(Settings settings, InetAddress address, RegistryProperties.Grpc grpc, HeapShares heap) {
        Duration setupTimeout = settings.duration(
                "registry.connection.setup-timeout", GrpcConfig.Limits.DEFAULTS.setupTimeout(), SECOND, MINUTE);
        GrpcConfig.Idle idle = idle(settings);
        GrpcConfig.Limits limits = limits(settings, heap, setupTimeout);
        GrpcConfig.Transport transport = transport(settings, grpc.workers());
        return new GrpcConfig(
                address.getHostAddress(), grpc.sdkPort(), transport, limits, unfinished(settings, heap), idle);
    }

    private static GrpcConfig.Idle idle(Settings settings) {
        return new GrpcConfig.Idle(
                settings.duration(
                        "registry.connection.idle-check-interval",
                        Duration.ofSeconds(3),
                        Duration.ofMillis(100),
                        MINUTE),
                settings.duration("registry.connection.idle-probe-after", Duration.ofSeconds(20), SECOND, HOUR),
                // Older clients need up to 5 s.
                settings.duration("registry.connection.probe-wait", Duration.ofSeconds(5), SECOND, MINUTE),
                settings.duration("registry.connection.blocked-after", Duration.ofMinutes(5), SECOND, HOUR));
    }

    private static GrpcConfig.Limits limits(Settings settings, HeapShares heap, Duration setupTimeout) {
        GrpcConfig.Limits defaults = GrpcConfig.Limits.DEFAULTS;
        return new GrpcConfig.Limits(
                heap.grpcConnections(settings.integer("registry.limits.connections", defaults.total(), 1, 1_000_000)),
                settings.integer("registry.limits.connections-per-address", defaults.perAddress(), 1, 1_000_000),
                settings.integer(
                        "registry.limits.connections-per-application", defaults.perApplication(), 1, 1_000_000),
                heap.grpcPending(
                        settings.integer("registry.limits.connections-pending", defaults.pending(), 1, 1_000_000)),
                setupTimeout);
    }

    private static GrpcConfig.Transport transport(Settings settings, int workers) {
        int calls = settings.integer("registry.limits.calls-per-connection", 256, 1, 100_000);
        int message = settings.bytes(
                "registry.limits.grpc-message",
                DataSize.ofMegabytes(10),
                DataSize.ofKilobytes(4),
                DataSize.ofBytes(Methods.MESSAGE_BYTES_MAX));
        // Not lower: every configuration text must fit, or nacos-client would query it without pause.
        int clientMessage = settings.bytes(
                "registry.limits.grpc-client-message",
                DataSize.ofBytes(ClientMessageLimit.DEFAULT),
                DataSize.ofBytes(ClientMessageLimit.DEFAULT),
                DataSize.ofBytes(ClientMessageLimit.MAX));
        int header = settings.bytes(
                "registry.limits.grpc-header",
                DataSize.ofKilobytes(8),
                DataSize.ofKilobytes(1),
                DataSize.ofMegabytes(1));
        return new GrpcConfig.Transport(
                workers,
                message,
                clientMessage,
                header,
                calls,
                GrpcConfig.Transport.DEFAULTS.readyBytes(),
                settings.bool("registry.compress-lists", true));
    }

    private static GrpcConfig.Unfinished unfinished(Settings settings, HeapShares heap) {
        int all = settings.bytes(
                "registry.limits.grpc-unfinished",
                DataSize.ofMegabytes(64),
                DataSize.ofKilobytes(16),
                DataSize.ofMegabytes(1024));
        int perConnection = settings.bytes(
                "registry.limits.grpc-unfinished-per-connection",
                DataSize.ofMegabytes(32),
                DataSize.ofKilobytes(8),
                DataSize.ofMegabytes(1024));
        return new GrpcConfig.Unfinished(
                perConnection,
                all,
                heap.grpcOutbound(),
                ProcessMemory.ofThisJvm(heap).grpcInFlight(),
                heap.grpcWaiting());
    }

    /** The longest message must fit into the buffer of its connection, even if it arrives in small frames. */
    static void checkUnfinished(Settings settings, GrpcConfig config) {
        int perConnection = config.unfinished().connectionBytesMax();
        int all = config.unfinished().allBytesMax();
        long message = 2L * config.transport().messageBytesMax();
        if (perConnection < message) {
            throw settings.refusal(
                    "registry.limits.grpc-unfinished-per-connection",
                    perConnection + " bytes",
                    "at least twice registry.limits.grpc-message, " + message + " bytes");
        }
        if (all < perConnection) {
            throw settings.refusal(
                    "registry.limits.grpc-unfinished",
                    all + " bytes",
                    "at least registry.limits.grpc-unfinished-per-connection, " + perConnection + " bytes");
        }
    }
}
