package io.registry.server.dns;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.FixedRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.LengthFieldPrepender;
import io.grpc.netty.shaded.io.netty.handler.codec.TooLongFrameException;
import io.grpc.netty.shaded.io.netty.handler.flow.FlowControlHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * DNS over TCP (RFC 7766): any number of queries per connection, each after two bytes of length. A connection is not
 * read while a reply waits for it. If all connections are taken, the host that has the most gives up its longest idle one.
 *
 * <p>All unread replies together may take 8MB. Beyond that, the connection is closed.
 *
 * <p><b>Threading</b>: one thread owns all connections; {@link #close} ends it from any other.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty returns futures for chaining.
final class TcpPort implements AutoCloseable {

    /**
     * Beyond each of these, a connection is closed.
     *
     * @param unsentBytes the replies that wait for all connections together
     * @param idle the time without a complete query
     */
    record Limits(int connections, int unsentBytes, Duration idle) {
        static final Limits DEFAULTS = new Limits(1_000, 8 << 20, Duration.ofSeconds(10));
    }

    private static final Logger LOG = LoggerFactory.getLogger(TcpPort.class);
    private static final int LENGTH_BYTES = 2;
    private static final int FRAME_BYTES_MAX = LENGTH_BYTES + Query.BYTES_MAX;

    /** Those who only get REFUSED may fill a tenth of the connections, so that they cannot lock out the others. */
    private static final int REFUSED_SHARE = 10;

    /** Holds the longest reply. The kernel would otherwise grow it to megabytes for a client that does not read. */
    private static final int SEND_BUFFER_BYTES = 128 << 10;

    private final EventLoopGroup loop;
    private final ChannelFuture bound;
    private final Responder responder;
    private final Limits limits;
    private final LongSupplier nanos;
    private final AtomicInteger count;
    private final LongAdder rejected;

    /** The one that has been idle longest comes first. */
    private final Set<Connection> connections = new LinkedHashSet<>();

    private final Multiset<InetAddress> hosts = HashMultiset.create();
    private int unsentBytes;

    /** Opens the port. {@code count} follows the open connections, and {@code rejected} those closed at a limit. */
    TcpPort(
            InetSocketAddress address,
            Executor thread,
            Responder responder,
            Limits limits,
            LongSupplier nanos,
            AtomicInteger count,
            LongAdder rejected)
            throws IOException {
        this.responder = responder;
        this.limits = limits;
        this.nanos = nanos;
        this.count = count;
        this.rejected = rejected;
        // Not epoll, which reads all that is left once a client has ended its side, and then closes.
        loop = new MultiThreadIoEventLoopGroup(1, thread, NioIoHandler.newFactory());
        bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, limits.connections())
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(FRAME_BYTES_MAX))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        admit(new Connection(channel));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw bound.cause() instanceof IOException failure ? failure : new IOException(bound.cause());
        }
        loop.scheduleWithFixedDelay(this::closeIdle, 1, 1, TimeUnit.SECONDS);
    }

    private void admit(Connection connection) {
        if (!responder.mayAsk(connection.from) && connections.size() >= limits.connections() / REFUSED_SHARE) {
            connection.reject();
            return;
        }
        if (connections.size() >= limits.connections()) {
            // Of several that are equal, this returns the first.
            Collections.max(connections, Comparator.comparingInt(each -> hosts.count(each.from)))
                    .reject();
        }
        connection.open();
    }

    private void closeIdle() {
        long now = nanos.getAsLong();
        connections.stream()
                .takeWhile(each -> now - each.activeNanos >= limits.idle().toNanos())
                .toList()
                .forEach(Connection::close);
    }

    @Override
    public void close() {
        // A loop that is told to end between two rounds closes no channel.
        bound.channel().close().awaitUninterruptibly();
        loop.submit(() -> List.copyOf(connections).forEach(Connection::close)).awaitUninterruptibly();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {

        private final SocketChannel channel;
        private final InetAddress from;
        private long activeNanos;
        private boolean awaitsQuery;

        Connection(SocketChannel channel) {
            this.channel = channel;
            this.from = channel.remoteAddress().getAddress();
        }

        void open() {
            hosts.add(from);
            touch();
            channel.closeFuture().addListener(closed -> {
                hosts.remove(from);
                connections.remove(this);
                count.set(connections.size());
            });
            channel.pipeline()
                    .addLast(new LengthFieldBasedFrameDecoder(FRAME_BYTES_MAX, 0, LENGTH_BYTES, 0, LENGTH_BYTES))
                    .addLast(new LengthFieldPrepender(LENGTH_BYTES), new FlowControlHandler(), this);
            readNext();
        }

        private void touch() {
            activeNanos = nanos.getAsLong();
            connections.remove(this);
            connections.add(this);
            count.set(connections.size());
        }

        /** A task of its own, so that a busy connection cannot keep the others waiting. */
        private void readNext() {
            channel.eventLoop().execute(() -> {
                awaitsQuery = true;
                channel.read();
            });
        }

        /** The flow control forgets a read that has brought only a part of a query. */
        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            if (awaitsQuery) {
                channel.read();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
            awaitsQuery = false;
            if (!channel.isOpen()) {
                return;
            }
            byte[] reply = responder.respond(ByteBufUtil.getBytes(query), from, Responder.Transport.TCP);
            if (reply != null) {
                touch();
                send(reply);
            } else if (responder.withholds()) {
                // The resolver then asks the next member at once.
                close();
            } else {
                readNext();
            }
        }

        private void send(byte[] reply) {
            int bytes = reply.length;
            unsentBytes += bytes;
            channel.writeAndFlush(Unpooled.wrappedBuffer(reply)).addListener(written -> {
                unsentBytes -= bytes;
                readNext();
            });
            if (unsentBytes > limits.unsentBytes()) {
                reject();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            LOG.debug("DNS over TCP", failure);
            if (failure instanceof TooLongFrameException) {
                rejected.increment();
            }
            close();
        }

        void reject() {
            rejected.increment();
            close();
        }

        void close() {
            channel.close();
        }
    }
}
