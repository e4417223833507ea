package io.registry.benchmark;

import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The threads that all simulated clients share. */
final class Network implements AutoCloseable {

    /** Well below the number of local ports, and below what servers admit from one address. */
    private static final int CLIENTS_PER_ADDRESS = 5000;

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
            Math.max(2, Runtime.getRuntime().availableProcessors() / 2),
            Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final ExecutorService httpThreads = Executors.newCachedThreadPool();
    private final ExecutorService loginThreads =
            Executors.newFixedThreadPool(2 * Runtime.getRuntime().availableProcessors());

    /** @param client its number chooses the member and the source address */
    ManagedChannel channel(Server server, int client, WireCounter wire) {
        InetSocketAddress address = server.member(client).grpc();
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address);
        Tls tls = server.clients().tls();
        return (tls == null ? builder.usePlaintext() : builder.sslContext(tls.newGrpcContext()))
                .eventLoopGroup(loops)
                .channelFactory(() -> {
                    Channel socket = Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
                    socket.pipeline().addFirst(wire);
                    return socket;
                })
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public @Nullable SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return source(address, client);
                    }
                })
                // The SDK has the default, which announces gzip.
                .decompressorRegistry(
                        server.clients().gzip()
                                ? DecompressorRegistry.getDefaultInstance()
                                : DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                .directExecutor()
                .offloadExecutor(Runnable::run)
                .disableRetry()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** Returns null to leave the choice to the system. Only Linux, which has epoll, owns all of 127/8. */
    private static @Nullable SocketAddress source(InetSocketAddress server, int client) {
        boolean local = server.getAddress() instanceof Inet4Address host && host.isLoopbackAddress();
        return local && Epoll.isAvailable() && client >= CLIENTS_PER_ADDRESS
                ? new InetSocketAddress("127.0.1." + client / CLIENTS_PER_ADDRESS, 0)
                : null;
    }

    Future<?> every(Duration interval, Runnable task) {
        return loops.scheduleWithFixedDelay(task, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Has a thread for each HTTP call in flight. */
    Executor httpThreads() {
        return httpThreads;
    }

    /** Has few threads: hundreds in TLS handshakes would starve the event loops, until servers close their connections. */
    Executor loginThreads() {
        return loginThreads;
    }

    @Override
    public void close() {
        loginThreads.shutdownNow();
        httpThreads.shutdownNow();
        loops.shutdownGracefully(100, 3000, TimeUnit.MILLISECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
