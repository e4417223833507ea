package io.registry.server.peer.http;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpClientCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.registry.server.core.event.Failures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A keep-alive HTTP connection with one request in flight. If the socket closes, it reconnects and retries an
 * idempotent request a few times. It follows no redirects and uses no proxy.
 *
 * <p><b>Threading</b>: on the peer thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no handling
final class HttpConnection {

    private static final int CONNECT_MILLIS = 2_000;
    private static final int LINE_BYTES_MAX = 4_096;
    private static final int HEADER_BYTES_MAX = 8_192;
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    /** The event that closed one connection may close the next as well. After this many, the peer counts as down. */
    private static final int TRIES_MAX = 4;

    /** The linear backoff step. The first retry is immediate. */
    private static final Duration TRY_AFTER = Duration.ofMillis(50);

    private final HttpTarget target;
    private @Nullable Channel connecting;
    private @Nullable Channel channel;
    private @Nullable PendingCall current;
    private boolean closed;
    private int repeats;

    /** Receives a request's outcome, once. */
    interface Reply {

        void answered(HttpAnswer answer);

        void failed(String cause);
    }

    /**
     * A request.
     *
     * @param headers sent in addition to the standard ones
     * @param within the timeout, including retries
     * @param repeatable whether the request is idempotent
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Request(Map<String, String> headers, byte[] body, Duration within, boolean repeatable) {}

    private static final class PendingCall {

        final Request request;
        final Reply reply;
        int tries;

        @Nullable
        Future<?> deadline;

        PendingCall(Request request, Reply reply) {
            this.request = request;
            this.reply = reply;
        }
    }

    HttpConnection(HttpTarget target) {
        this.target = target;
    }

    /** Sends a request. The previous one must have completed. */
    void ask(Request request, Reply reply) {
        if (current != null) {
            throw new IllegalStateException("a request is in flight (expected: none)");
        }
        PendingCall pending = new PendingCall(request, reply);
        current = pending;
        pending.deadline = target.thread()
                .after(
                        request.within(),
                        () -> fail(
                                pending, "no answer within " + request.within().toMillis() + " ms"));
        attempt(pending);
    }

    /** Closes the connection without notifying the request in flight. */
    void close() {
        closed = true;
        PendingCall pending = current;
        current = null;
        if (pending != null && pending.deadline != null) {
            pending.deadline.cancel(false);
        }
        closeSockets();
    }

    private void closeSockets() {
        if (connecting != null) {
            connecting.close();
            connecting = null;
        }
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }

    private void attempt(PendingCall pending) {
        pending.tries++;
        if (pending.tries > 1) {
            repeats++;
        }
        if (channel != null && channel.isActive()) {
            write(channel, pending.request);
        } else {
            // Otherwise the old channel's pending close event would be attributed to this request.
            channel = null;
            connect(pending);
        }
    }

    private void connect(PendingCall pending) {
        ChannelFuture future = new Bootstrap()
                .group(target.thread().group())
                .channel(target.socket())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel fresh) {
                        fresh.pipeline()
                                .addLast(new HttpClientCodec(LINE_BYTES_MAX, HEADER_BYTES_MAX, CHUNK_BYTES_MAX))
                                .addLast(new HttpObjectAggregator(target.bodyBytesMax()))
                                .addLast(new Answers());
                    }
                })
                .connect(target.address());
        connecting = future.channel();
        future.addListener(done -> target.thread().run(() -> connected(pending, future)));
    }

    private void connected(PendingCall pending, ChannelFuture future) {
        if (closed || current != pending) {
            future.channel().close();
            return;
        }
        connecting = null;
        if (future.isSuccess()) {
            channel = future.channel();
            write(channel, pending.request);
        } else {
            fail(pending, text(future.cause()));
        }
    }

    private void write(Channel to, Request asked) {
        DefaultFullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(DatumWire.METHOD),
                target.path(),
                Unpooled.wrappedBuffer(asked.body()));
        request.headers()
                .set(HttpHeaderNames.HOST, target.host())
                .set(HttpHeaderNames.USER_AGENT, "registry-peer")
                .set(HttpHeaderNames.CONTENT_LENGTH, asked.body().length);
        if (asked.body().length > 0) {
            request.headers().set(HttpHeaderNames.CONTENT_TYPE, DatumWire.FRAMES);
        }
        if (repeats > 0) {
            request.headers().set(DatumWire.REPEATS, repeats);
        }
        asked.headers().forEach((name, value) -> request.headers().set(name, value));
        to.writeAndFlush(request);
    }

    private void answered(Channel from, FullHttpResponse response) {
        PendingCall pending = current;
        if (from != channel || pending == null) {
            from.close();
            return;
        }
        HttpAnswer answer = HttpAnswer.of(response);
        if (!HttpUtil.isKeepAlive(response)) {
            closeSockets();
        }
        end(pending).answered(answer);
    }

    private void lost(Channel which, String cause) {
        if (which != channel) {
            return;
        }
        channel = null;
        PendingCall pending = current;
        if (pending == null) {
            return;
        }
        if (!pending.request.repeatable() || pending.tries >= TRIES_MAX) {
            fail(pending, cause);
        } else if (pending.tries == 1) {
            attempt(pending);
        } else {
            var unused = target.thread().after(TRY_AFTER.multipliedBy(pending.tries - 1), () -> {
                if (current == pending) {
                    attempt(pending);
                }
            });
        }
    }

    private void fail(PendingCall pending, String cause) {
        if (current == pending) {
            closeSockets();
            end(pending).failed(cause);
        }
    }

    private Reply end(PendingCall pending) {
        current = null;
        if (pending.deadline != null) {
            pending.deadline.cancel(false);
        }
        return pending.reply;
    }

    private static String text(@Nullable Throwable problem) {
        Failures.escalate(problem);
        if (problem == null) {
            return "unknown";
        }
        return problem.getMessage() == null ? problem.toString() : problem.getMessage();
    }

    private final class Answers extends SimpleChannelInboundHandler<FullHttpResponse> {

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (response.decoderResult().isFailure()) {
                lost(context.channel(), text(response.decoderResult().cause()));
                context.close();
            } else {
                answered(context.channel(), response);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            lost(context.channel(), "the connection was closed");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
            lost(context.channel(), text(problem));
            context.close();
        }
    }
}
