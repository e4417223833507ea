package io.registry.server.net;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a port's accepted sockets.
 *
 * <p>gRPC reports a transport only after its handshake and offers no way to close it. This class sees every socket on
 * accept, so it can limit and close them.
 *
 * <p><b>Threading</b>: any thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no handling
public final class AcceptedSockets implements ChannelFactory<ServerChannel>, Sockets {

    private static final Logger LOG = LoggerFactory.getLogger(AcceptedSockets.class);

    private final ConcurrentMap<Ends, Channel> open = new ConcurrentHashMap<>();
    private final ConcurrentMap<EventLoop, TransportThread> threads = new ConcurrentHashMap<>();
    private final EventLoops loops = new EventLoops();
    private final int max;
    private final Runnable refused;
    private final @Nullable PortTls tls;
    private final Duration firstByteTimeout;

    /**
     * For a port without TLS.
     *
     * @param max the limit on open sockets; further ones are closed immediately
     * @param refused runs for each socket closed because of the limit
     */
    public AcceptedSockets(int max, Runnable refused) {
        this(max, refused, null, Duration.ZERO);
    }

    /**
     * For a port that may use TLS.
     *
     * @param tls null for plain text only
     * @param firstByteTimeout the timeout for the first byte, which shows whether a connection uses TLS
     */
    public AcceptedSockets(int max, Runnable refused, @Nullable PortTls tls, Duration firstByteTimeout) {
        this.max = max;
        this.refused = refused;
        this.tls = tls;
        this.firstByteTimeout = firstByteTimeout;
    }

    /** Creates event loops that match the socket type. */
    public EventLoopGroup loops(int threads, String name) {
        return loops.start(threads, name);
    }

    @Override
    public ServerChannel newChannel() {
        ServerChannel channel = loops.listening();
        channel.pipeline().addFirst(new AcceptHandler());
        return channel;
    }

    @Override
    public void refuse(Ends socket) {
        Channel channel = open.get(socket);
        if (channel != null) {
            channel.eventLoop().execute(() -> close(channel));
        }
    }

    @Override
    public void close(Ends socket) {
        Channel channel = open.get(socket);
        if (channel != null) {
            // A later event loop task flushes earlier writes. Queue the close behind it.
            threadOf(channel).execute(() -> channel.eventLoop().execute(() -> close(channel)));
        }
    }

    @Override
    public Executor thread(Ends socket) {
        Channel channel = open.get(socket);
        return channel == null ? Runnable::run : threadOf(channel);
    }

    @Override
    public long sentBytes(Ends socket) {
        Channel channel = open.get(socket);
        WriteCounter counter = channel == null ? null : channel.pipeline().get(WriteCounter.class);
        return counter == null ? 0 : counter.bytes;
    }

    @Override
    public void setReading(Ends socket, boolean reading) {
        Channel channel = open.get(socket);
        if (channel != null) {
            if (channel.pipeline().get(ReadGate.class) == null) {
                channel.pipeline().addFirst(new ReadGate());
            }
            channel.config().setAutoRead(reading);
        }
    }

    public int count() {
        return open.size();
    }

    private TransportThread threadOf(Channel channel) {
        return threads.computeIfAbsent(channel.eventLoop(), TransportThread::new);
    }

    private static void close(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first == null) {
            channel.close();
        } else {
            // Bypass the HTTP/2 handler, which would wait for open streams.
            first.close();
        }
    }

    private boolean accepted(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote) || open.size() >= max) {
            refused.run();
            channel.unsafe().closeForcibly();
            return false;
        }
        Ends socket = new Ends(channel.localAddress(), remote);
        open.put(socket, channel);
        channel.closeFuture().addListener(closed -> open.remove(socket, channel));
        if (tls != null) {
            channel.pipeline().addFirst(new OptionalTlsHandler(tls, firstByteTimeout));
        }
        channel.pipeline().addFirst(new ReadErrorHandler(), new WriteCounter());
        return true;
    }

    /** gRPC takes a lack of memory for a broken connection. In the log, it ends a server that can no longer read. */
    private static final class ReadErrorHandler extends ChannelInboundHandlerAdapter {

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof Error) {
                LOG.error("failed to read from a socket", cause);
            }
            context.fireExceptionCaught(cause);
        }
    }

    /** The handlers of HTTP/2 and TLS ask for more bytes themselves if the socket does not. */
    private static final class ReadGate extends ChannelOutboundHandlerAdapter {

        @Override
        public void read(ChannelHandlerContext context) {
            if (context.channel().config().isAutoRead()) {
                context.read();
            }
        }
    }

    /** HTTP/2 writes data only while the socket and the peer's window take it, so the count follows what the peer reads. */
    private static final class WriteCounter extends ChannelOutboundHandlerAdapter {

        private long bytes;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (message instanceof ByteBuf buffer) {
                bytes += buffer.readableBytes();
            }
            context.write(message, promise);
        }
    }

    /** The listening channel's first handler. Netty passes each accepted socket as a message. */
    private final class AcceptHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (!(message instanceof Channel channel) || accepted(channel)) {
                context.fireChannelRead(message);
            }
        }
    }
}
