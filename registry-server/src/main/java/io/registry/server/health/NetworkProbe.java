package io.registry.server.health;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ConnectTimeoutException;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpClientCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.ScheduledFuture;
import io.registry.api.text.Hosts;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.diagnostics.CheckResults.Reason;
import io.registry.server.net.ip.IpAddresses;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs health checks on non-blocking sockets. Its single thread is also the timer of {@link HealthChecks}.
 *
 * <p>A check connects only to the given address: it follows no redirects, uses no proxy, and closes once it has the
 * status. At most {@value #SOCKETS_MAX} sockets are open; further checks queue.
 *
 * <p>Readers of the service see why a check failed and its HTTP status, never a header or body of the response.
 *
 * <p><b>Threading</b>: {@link #after} from any thread; {@link #check} on the probe's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no handling
public final class NetworkProbe implements HealthProbe, DistroTimer {

    /** Enough for 10,000 hosts that all time out after 500 ms, within the longest check interval. */
    static final int SOCKETS_MAX = 1_000;

    /** Limit for the status line and for the headers. */
    private static final int ANSWER_BYTES_MAX = 8_192;

    private static final Outcome BAD_RESPONSE = new Outcome(Result.FAILURE, Reason.BAD_RESPONSE);

    private record QueuedCheck(Target target, InetSocketAddress address, Consumer<Outcome> result) {}

    /** Prefer epoll, because NIO channels release their sockets only some time after close. */
    private final boolean epoll = Epoll.isAvailable();

    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final AllowedNetworks networks;
    private final CheckHeaders headers;
    private final CheckResolver resolver;
    private final Queue<QueuedCheck> waiting = new ArrayDeque<>();
    private int open;

    /** Creates a probe with its own thread. */
    public NetworkProbe(AllowedNetworks networks, CheckHeaders headers, CheckResolver resolver) {
        this.group = new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory("registry-health", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        this.loop = group.next();
        this.networks = networks;
        this.headers = headers;
        this.resolver = resolver;
    }

    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Override
    public Cancellable after(Duration delay, Runnable task) {
        if (loop.isShuttingDown()) {
            return () -> {};
        }
        if (delay.isZero()) {
            loop.execute(task);
            return () -> {};
        }
        ScheduledFuture<?> future = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
    }

    @Override
    public void check(Target target, Consumer<Outcome> result) {
        InetAddress literal = IpAddresses.literal(target.host());
        if (literal != null) {
            resolved(target, result, literal);
        } else {
            // An unknown host is an ordinary check failure.
            resolver.resolve(target.host())
                    .whenComplete((address, unknown) -> after(Duration.ZERO, () -> resolved(target, result, address)));
        }
    }

    private void resolved(Target target, Consumer<Outcome> result, @Nullable InetAddress address) {
        if (address == null) {
            result.accept(new Outcome(Result.FAILURE, Reason.UNKNOWN_HOST));
        } else if (!networks.allows(address)) {
            result.accept(new Outcome(Result.NOT_ASKED, Reason.NOT_ALLOWED));
        } else if (target.port() < 1 || target.port() > 65_535) {
            result.accept(new Outcome(Result.NOT_ASKED, Reason.BAD_PORT));
        } else {
            // Queue only after the lookup, so slow DNS does not delay checks of IP addresses.
            waiting.add(new QueuedCheck(target, new InetSocketAddress(address, target.port()), result));
            connectNext();
        }
    }

    private void connectNext() {
        QueuedCheck next = open < SOCKETS_MAX ? waiting.poll() : null;
        if (next != null) {
            open++;
            connect(next.target(), next.address(), new Once(next.result()));
        }
    }

    private void connect(Target target, InetSocketAddress address, Once once) {
        boolean http = target.check().type() == HealthCheck.Type.HTTP;
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        target.timeout().toMillis())
                // A TCP check sends no data, so it can close with a reset. A normal close would leave a socket in
                // TIME_WAIT for a minute after every check.
                .option(ChannelOption.SO_LINGER, http ? -1 : 0)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (http) {
                            channel.pipeline()
                                    .addLast(new HttpClientCodec(ANSWER_BYTES_MAX, ANSWER_BYTES_MAX, ANSWER_BYTES_MAX))
                                    .addLast(new FirstLine(target.check(), once));
                        }
                    }
                });
        bootstrap.connect(address).addListener(future -> {
            Channel channel = ((io.grpc.netty.shaded.io.netty.channel.ChannelFuture) future).channel();
            if (!future.isSuccess()) {
                once.complete(notConnected(future.cause()));
            } else if (http) {
                ScheduledFuture<?> late = loop.schedule(
                        () -> {
                            once.complete(new Outcome(Result.FAILURE, Reason.RESPONSE_TIMEOUT));
                            channel.close();
                        },
                        target.timeout().toMillis(),
                        TimeUnit.MILLISECONDS);
                channel.closeFuture().addListener(closed -> {
                    late.cancel(false);
                    once.complete(BAD_RESPONSE);
                });
                channel.writeAndFlush(request(target));
            } else {
                once.complete(new Outcome(Result.SUCCESS, Reason.CONNECTED));
                channel.close();
            }
        });
    }

    private static Outcome notConnected(Throwable cause) {
        if (cause instanceof ConnectTimeoutException) {
            return new Outcome(Result.FAILURE, Reason.CONNECT_TIMEOUT);
        }
        // An unreachable host also throws ConnectException; only the message differs.
        return cause instanceof ConnectException
                        && String.valueOf(cause.getMessage()).contains("refused")
                ? new Outcome(Result.REFUSED, Reason.REFUSED)
                : new Outcome(Result.FAILURE, Reason.UNREACHABLE);
    }

    private DefaultFullHttpRequest request(Target target) {
        DefaultFullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.GET, path(target.check().path()));
        String host = Hosts.bracketed(target.host());
        request.headers()
                .set(HttpHeaderNames.HOST, host + ":" + target.port())
                .set(HttpHeaderNames.USER_AGENT, "registry-health-check")
                .set(HttpHeaderNames.CONNECTION, "close");
        for (Map.Entry<String, String> header : headers.read(target.check().headers())) {
            request.headers().set(header.getKey(), header.getValue());
        }
        return request;
    }

    /** Percent-encodes the user-supplied path, so it cannot break out of the request line. */
    private static String path(String text) {
        StringBuilder path = new StringBuilder(text.length() + 1);
        if (!text.startsWith("/")) {
            path.append('/');
        }
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (b > ' ' && b < 127) {
                path.append((char) b);
            } else {
                path.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return path.toString();
    }

    private void complete(Consumer<Outcome> result, Outcome how) {
        open--;
        if (!waiting.isEmpty()) {
            loop.execute(this::connectNext);
        }
        result.accept(how);
    }

    /** Reports only the first result. */
    private final class Once {
        private @Nullable Consumer<Outcome> result;

        Once(Consumer<Outcome> result) {
            this.result = result;
        }

        void complete(Outcome how) {
            Consumer<Outcome> callback = result;
            if (callback != null) {
                result = null;
                NetworkProbe.this.complete(callback, how);
            }
        }
    }

    /** Evaluates the response status and ignores the body. */
    private static final class FirstLine extends ChannelInboundHandlerAdapter {
        private final HealthCheck check;
        private final Once once;

        FirstLine(HealthCheck check, Once once) {
            this.check = check;
            this.once = once;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpResponse response) {
                boolean read = response.decoderResult().isSuccess();
                int status = response.status().code();
                once.complete(read ? new Outcome(resultOf(status), Reason.STATUS, status) : BAD_RESPONSE);
                context.close();
            }
            ReferenceCountUtil.release(message);
        }

        private Result resultOf(int status) {
            if (status == check.expectedCode()) {
                return Result.SUCCESS;
            }
            return status == 302 || status == 503 ? Result.FAILURE : Result.REFUSED;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            once.complete(BAD_RESPONSE);
            context.close();
        }
    }
}
