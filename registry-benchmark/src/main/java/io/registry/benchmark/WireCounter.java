package io.registry.benchmark;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import java.util.concurrent.atomic.LongAdder;

/** Counts the bytes that sockets read and write: with the frames of HTTP/2, without the headers of TCP and IP. */
@ChannelHandler.Sharable
final class WireCounter extends ChannelDuplexHandler {

    private final LongAdder read = new LongAdder();
    private final LongAdder written = new LongAdder();

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        read.add(((ByteBuf) message).readableBytes());
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        written.add(((ByteBuf) message).readableBytes());
        var unused = context.write(message, promise);
    }

    long toClients() {
        return read.sum();
    }

    long fromClients() {
        return written.sum();
    }
}
