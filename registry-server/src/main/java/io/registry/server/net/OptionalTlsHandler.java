package io.registry.server.net;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Inspects a connection's first byte, installs TLS if it starts a TLS handshake, and removes itself.
 *
 * <p>Unlike Netty's {@code OptionalSslHandler}, it buffers writes until then: gRPC sends its HTTP/2 preface at once,
 * which would reach a TLS client as plain text. The buffering also stalls gRPC's graceful close, so this handler
 * enforces the timeout for the first byte. After that, gRPC's handshake timeout covers the TLS handshake.
 *
 * <p><b>Threading</b>: the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no handling
final class OptionalTlsHandler extends ChannelDuplexHandler {

    private record PendingWrite(Object message, ChannelPromise promise) {}

    private final PortTls tls;
    private final Duration firstByteTimeout;
    private final List<PendingWrite> pendingWrites = new ArrayList<>();
    private boolean flushed;
    private boolean decided;
    private @Nullable Future<?> timeout;

    /** Closes the connection if its first byte does not arrive in time. */
    OptionalTlsHandler(PortTls tls, Duration firstByteTimeout) {
        this.tls = tls;
        this.firstByteTimeout = firstByteTimeout;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        timeout =
                context.executor().schedule(() -> context.close(), firstByteTimeout.toMillis(), TimeUnit.MILLISECONDS);
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (decided || !(message instanceof ByteBuf bytes)) {
            context.fireChannelRead(message);
            return;
        }
        if (!bytes.isReadable()) {
            bytes.release();
            return;
        }
        decided = true;
        if (bytes.getUnsignedByte(bytes.readerIndex()) != ConnectionKinds.TLS_HANDSHAKE) {
            if (!tls.begunPlain()) {
                bytes.release();
                context.close();
                return;
            }
            pass(context);
            context.pipeline().remove(this);
            context.fireChannelRead(bytes);
            return;
        }
        SslContext certificate = tls.begunEncrypted();
        if (certificate == null) {
            bytes.release();
            context.close();
            return;
        }
        SslHandler handler = certificate.newHandler(context.alloc());
        context.pipeline().addBefore(context.name(), "tls", handler);
        pass(context);
        handler.channelRead(context.pipeline().context(handler), bytes);
        if (!context.isRemoved()) {
            context.pipeline().remove(this);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (decided) {
            context.write(message, promise);
        } else {
            // Bounded: gRPC writes only its preface before it receives data.
            pendingWrites.add(new PendingWrite(message, promise));
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (decided) {
            context.flush();
        } else {
            flushed = true;
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
        drop();
    }

    private void pass(ChannelHandlerContext context) {
        pendingWrites.forEach(each -> context.write(each.message(), each.promise()));
        pendingWrites.clear();
        if (flushed) {
            context.flush();
        }
    }

    private void drop() {
        for (PendingWrite each : pendingWrites) {
            ReferenceCountUtil.release(each.message());
            each.promise().tryFailure(new ClosedChannelException());
        }
        pendingWrites.clear();
    }
}
