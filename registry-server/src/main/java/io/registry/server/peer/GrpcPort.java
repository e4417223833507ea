package io.registry.server.peer;

import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.registry.server.net.AcceptedSockets;
import io.registry.server.net.EventLoops;
import io.registry.server.net.MemberTls;
import io.registry.server.net.Sockets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster port and the outgoing gRPC streams. An unauthenticated caller can hold one socket and a few kilobytes
 * until the handshake times out.
 */
final class GrpcPort implements LinkPort {

    private static final Logger LOG = LoggerFactory.getLogger(GrpcPort.class);

    /** The limit before authentication. A handshake needs a few hundred bytes. */
    private static final int HANDSHAKE_BYTES_MAX = 4_096;

    private static final int HEADER_BYTES_MAX = 4_096;

    /** How many bytes a peer may send ahead of the receiver's demand. */
    private static final int FLOW_WINDOW_BYTES = 1 << 20;

    /** gRPC raises a shorter interval to this one. */
    private static final int PING_EVERY_SECONDS = 10;

    private static final int PONG_WITHIN_SECONDS = 5;
    private static final int PING_AT_MOST_EVERY_SECONDS = 1;
    private static final int IDLE_SECONDS = 10;

    private static final Attributes.Key<Caller> CALLER = Attributes.Key.create("registry-peer-caller");

    /** A connection to this port. */
    static final class Caller {

        final Sockets.Ends socket;
        boolean admitted;
        private int bytes;

        private Caller(Sockets.Ends socket) {
            this.socket = socket;
        }
    }

    private final PeerConfig config;
    private final @Nullable MemberTls tls;
    private final AcceptedSockets sockets;
    private final PeerThread thread;
    private final EventLoops loops = new EventLoops();
    private @Nullable Server server;

    GrpcPort(PeerConfig config, @Nullable MemberTls tls, Runnable refused) {
        this.config = config;
        this.tls = tls;
        this.sockets = new AcceptedSockets(
                config.limits().sockets(),
                refused,
                tls == null ? null : tls.incoming(),
                config.limits().handshake());
        this.thread = new PeerThread(sockets.loops(1, "registry-peer"));
    }

    @Override
    public PeerThread thread() {
        return thread;
    }

    @Override
    public void listen(Acceptor acceptor) throws IOException {
        server = NettyServerBuilder.forAddress(config.listen())
                .channelFactory(sockets)
                .bossEventLoopGroup(thread.group())
                .workerEventLoopGroup(thread.group())
                .directExecutor()
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                .maxInboundMessageSize(config.limits().frameBytesMax())
                .flowControlWindow(FLOW_WINDOW_BYTES)
                .maxInboundMetadataSize(HEADER_BYTES_MAX)
                .maxConcurrentCallsPerConnection(1)
                .handshakeTimeout(config.limits().handshake().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTime(PING_EVERY_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PONG_WITHIN_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(PING_AT_MOST_EVERY_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConnectionIdle(IDLE_SECONDS, TimeUnit.SECONDS)
                .addTransportFilter(new Callers())
                .addStreamTracerFactory(new HandshakeLimit.Factory())
                .addService(ServerServiceDefinition.builder(PeerMethod.SERVICE)
                        .addMethod(PeerMethod.STREAM, (call, headers) -> accept(call, acceptor))
                        .build())
                .build()
                .start();
        LOG.info(
                "cluster port open: address={} port={}",
                config.listen().getAddress().getHostAddress(),
                server.getPort());
    }

    @Override
    public OutgoingLink call(InetSocketAddress address, PeerLink.Listener listener) {
        GrpcOutgoingLink link = new GrpcOutgoingLink(
                address,
                thread,
                loops.outgoing(),
                tls == null ? null : tls.outgoing(),
                config.limits().frameBytesMax(),
                listener);
        link.start();
        return link;
    }

    @Override
    public void close() {
        Server running = server;
        if (running == null) {
            return;
        }
        server = null;
        try {
            running.shutdownNow().awaitTermination(2, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LOG.info("cluster port closed");
    }

    private ServerCall.Listener<byte[]> accept(ServerCall<byte[], byte[]> call, Acceptor acceptor) {
        GrpcIncomingLink link = new GrpcIncomingLink(call, call.getAttributes().get(CALLER), sockets);
        link.start(acceptor.accept(link));
        return link;
    }

    /** Closes connections that do not authenticate in time. */
    private final class Callers extends ServerTransportFilter {

        @Override
        public Attributes transportReady(Attributes attributes) {
            Sockets.Ends socket = Sockets.Ends.of(attributes);
            if (socket == null) {
                return attributes;
            }
            Caller caller = new Caller(socket);
            var unused = thread.after(config.limits().handshake(), () -> {
                if (!caller.admitted) {
                    sockets.refuse(socket);
                }
            });
            return attributes.toBuilder().set(CALLER, caller).build();
        }
    }

    /** Limits the bytes received before authentication. */
    private static final class HandshakeLimit extends ServerStreamTracer {

        static final class Factory extends ServerStreamTracer.Factory {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new HandshakeLimit();
            }
        }

        private @Nullable Caller caller;

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> info) {
            caller = info.getAttributes().get(CALLER);
        }

        @Override
        public void inboundWireSize(long bytes) {
            Caller from = caller;
            if (from == null || from.admitted) {
                return;
            }
            from.bytes += (int) Math.min(bytes, HANDSHAKE_BYTES_MAX);
            if (from.bytes > HANDSHAKE_BYTES_MAX) {
                // As for a message that is too long: gRPC drops what it has of the message and ends the call.
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("handshake: more than " + HANDSHAKE_BYTES_MAX + " bytes")
                        .asRuntimeException();
            }
        }
    }
}
