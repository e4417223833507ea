package io.registry.server.grpc;

import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.ResourceLeakDetector;
import io.registry.distro.port.DistroTimer;
import io.registry.proto.codec.Pushes;
import io.registry.proto.envelope.Methods;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.client.Reserve;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.command.Readiness;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.net.AcceptedSockets;
import io.registry.server.net.PortTls;
import io.registry.server.net.Sockets;
import io.registry.server.net.ip.IpNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC port for clients.
 *
 * <p>No handler blocks, so calls run on the I/O threads, without an executor between the socket and the core.
 *
 * <p><b>Threading</b>: one thread starts and stops the server; other methods may be called from any thread.
 */
public final class SdkServer {

    private static final Logger LOG = LoggerFactory.getLogger(SdkServer.class);

    /** The shortest keepalive interval allowed. Clients ping every six minutes. */
    private static final Duration PING_AT_MOST_EVERY = Duration.ofMinutes(1);

    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /** The accept queue is long because a whole fleet may reconnect at once after a restart. */
    private static final int BACKLOG = 4_096;

    /** Set this Netty property to turn buffer leak detection back on. */
    private static final String LEAK_DETECTION = "io.grpc.netty.shaded.io.netty.leakDetection.level";

    /**
     * A fixed flow-control window. Auto-tuning would grow it to 8 MiB and send a ping for each measurement, although
     * registry clients send little.
     */
    private static final int FLOW_WINDOW_BYTES = 1 << 20;

    /**
     * Ids of probes and resets start above this. Acknowledgements share one id space with pushes, which count from 1
     * and never get this far. The ids are still exact as JavaScript numbers.
     */
    private static final long FIRST_REQUEST = 1L << 48;

    private final GrpcConfig config;
    private final AcceptedSockets sockets;
    private final ConnectionManager manager;
    private final IdleWatch idle;
    private final RightsWatch rights;
    private final RequestAcceptor requests;
    private final StreamAcceptor streams;
    private final HealthService health;
    private final InboundBudget unfinished;
    private final UnreadResponses unread;
    private @Nullable Server server;
    private @Nullable EventLoopGroup boss;
    private @Nullable EventLoopGroup workers;

    private SdkServer(
            GrpcConfig config,
            AcceptedSockets sockets,
            ConnectionManager manager,
            IdleWatch idle,
            RightsWatch rights,
            RequestAcceptor requests,
            StreamAcceptor streams,
            HealthService health,
            InboundBudget unfinished,
            UnreadResponses unread) {
        this.config = config;
        this.sockets = sockets;
        this.manager = manager;
        this.idle = idle;
        this.rights = rights;
        this.requests = requests;
        this.streams = streams;
        this.health = health;
        this.unfinished = unfinished;
        this.unread = unread;
    }

    /**
     * Creates the server without opening the port.
     *
     * @param tls null for plain text
     * @param timer runs tasks one at a time
     * @param millis the wall clock
     * @param nanos the monotonic clock
     */
    public static SdkServer over(
            GrpcConfig config,
            IpNetworks trustedProxies,
            @Nullable PortTls tls,
            Readiness readiness,
            ConnectionOperator connections,
            Authorizer authorizer,
            NamingCalls calls,
            ConfigRequests configuration,
            GrpcCounters counters,
            HeldBack heldBack,
            Pushes pushes,
            ConnectionIds ids,
            DistroTimer timer,
            LongSupplier millis,
            LongSupplier nanos) {
        AtomicLong lastRequest = new AtomicLong(FIRST_REQUEST);
        LongSupplier requestIds = lastRequest::incrementAndGet;
        GrpcConfig.Limits limits = config.limits();
        AcceptedSockets sockets = new AcceptedSockets(
                Math.toIntExact(Reserve.ceiling(limits.total()) + limits.pending()),
                counters.refusedSockets::increment,
                tls,
                HANDSHAKE_TIMEOUT);
        ConnectionManager manager = new ConnectionManager(
                limits,
                trustedProxies,
                new OutboundBudget(
                        config.unfinished().inFlightBytesMax(),
                        config.unfinished().outboundBytesMax()),
                connections,
                counters,
                sockets,
                pushes,
                ids,
                requestIds,
                millis,
                nanos);
        InboundBudget unfinished = new InboundBudget(config.unfinished(), manager, counters, nanos);
        UnreadResponses unread = new UnreadResponses(config.unfinished().outboundBytesMax(), manager, counters, nanos);
        ConnectionSetup setup = new ConnectionSetup(
                manager, pushes, counters, config.transport().clientMessageBytes());
        return new SdkServer(
                config,
                sockets,
                manager,
                new IdleWatch(config, manager, counters, pushes, requestIds, timer, nanos),
                new RightsWatch(config.idle().scanEvery(), manager, connections, authorizer, timer),
                new RequestAcceptor(
                        readiness,
                        manager,
                        unread,
                        new LargeRequests(config.unfinished().waitingBytesMax(), sockets, timer, nanos, heldBack),
                        authorizer,
                        calls,
                        configuration,
                        config.transport().compression(),
                        counters,
                        nanos),
                new StreamAcceptor(setup, manager, unread, connections, counters, nanos, config.transport()),
                new HealthService(readiness, unread, nanos),
                unfinished,
                unread);
    }

    public void start() throws IOException {
        if (System.getProperty(LEAK_DETECTION) == null) {
            // Leak detection records two stack traces for every 128th buffer, 2 % of the cost of a push.
            ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        }
        EventLoopGroup acceptors = sockets.loops(1, "registry-grpc-boss");
        EventLoopGroup readers = sockets.loops(config.transport().workers(), "registry-grpc");
        boss = acceptors;
        workers = readers;
        // Accept gzip, but do not advertise it in every response.
        DecompressorRegistry decompressors = DecompressorRegistry.emptyInstance()
                .with(Codec.Identity.NONE, false)
                .with(new Codec.Gzip(), false);
        server = NettyServerBuilder.forAddress(new InetSocketAddress(config.address(), config.port()))
                .channelFactory(sockets)
                .bossEventLoopGroup(acceptors)
                .workerEventLoopGroup(readers)
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .directExecutor()
                .decompressorRegistry(decompressors)
                .compressorRegistry(ListCompression.compressors())
                .maxInboundMessageSize(config.transport().messageBytesMax())
                .flowControlWindow(FLOW_WINDOW_BYTES)
                .maxInboundMetadataSize(config.transport().headerBytesMax())
                .maxConcurrentCallsPerConnection(config.transport().callsMax())
                // IdleWatch finds dead clients sooner, and needs no timer for each connection.
                .keepAliveTime(Long.MAX_VALUE, TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(PING_AT_MOST_EVERY.toSeconds(), TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .handshakeTimeout(HANDSHAKE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .addStreamTracerFactory(unfinished)
                .addTransportFilter(new Transports())
                .addService(ServerServiceDefinition.builder(Methods.UNARY_SERVICE)
                        .addMethod(Methods.SERVER_UNARY, requests)
                        .build())
                .addService(ServerServiceDefinition.builder(Methods.STREAM_SERVICE)
                        .addMethod(Methods.SERVER_STREAM, streams)
                        .build())
                .addService(health.definition())
                .build()
                .start();
        idle.start();
        rights.start();
        LOG.info("gRPC port open: address={} port={}", config.address(), port());
    }

    /** Returns the bound port, or 0 if the server is not running. */
    public int port() {
        return server == null ? 0 : server.getPort();
    }

    public ConnectionManager connections() {
        return manager;
    }

    /** Returns the bytes of responses and large pushes that clients have not read. */
    public long outboundBytes() {
        return manager.outbound().bytes() + unread.bytes();
    }

    /** Returns the bytes of incomplete inbound messages. */
    public long unfinishedBytes() {
        return unfinished.bytes();
    }

    /** Rejects new clients, waits up to the timeout for the others to leave and again for their calls, and closes the port. */
    public void stop(Duration timeout) {
        Server running = server;
        if (running == null) {
            return;
        }
        server = null;
        idle.stop();
        rights.stop();
        manager.rejectNewClients();
        try {
            long deadline = System.nanoTime() + timeout.toNanos();
            while (manager.count() > 0 && System.nanoTime() - deadline < 0) {
                // Clients disconnect only after they have found another server, which may never happen.
                TimeUnit.MILLISECONDS.sleep(20);
            }
            // A client that has moved may still wait for the answer to a write.
            if (manager.count() == 0
                    && !running.shutdown().awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("gRPC port: closing the transports that are still open");
            }
            running.shutdownNow();
            if (!running.awaitTermination(5, TimeUnit.SECONDS)) {
                LOG.warn("gRPC port: transports still open after 5 s, left to the end of the process");
            }
        } catch (InterruptedException e) {
            running.shutdownNow();
            Thread.currentThread().interrupt();
        } finally {
            close(boss);
            close(workers);
        }
        LOG.info("gRPC port closed");
    }

    private static void close(@Nullable EventLoopGroup group) {
        if (group != null
                && !group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS)) {
            LOG.warn("gRPC threads still run after 3 s, left to the end of the process");
        }
    }

    /** Binds a connection to each transport. */
    private final class Transports extends ServerTransportFilter {

        @Override
        public Attributes transportReady(Attributes attributes) {
            Sockets.Ends socket = Sockets.Ends.of(attributes);
            if (socket != null) {
                return attributes.toBuilder()
                        .set(Connection.KEY, manager.opened(socket))
                        .build();
            }
            return attributes;
        }

        @Override
        public void transportTerminated(@Nullable Attributes attributes) {
            Connection connection = attributes == null ? null : attributes.get(Connection.KEY);
            if (connection != null) {
                manager.closed(connection);
            }
        }
    }
}
