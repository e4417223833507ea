package io.registry.server.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * DNS over UDP. One thread receives, answers and sends, so the socket's buffer is the only queue; the kernel drops what
 * exceeds it.
 *
 * <p><b>Threading</b>: {@link #serve} needs a thread of its own; {@link #close} ends it from any other.
 */
final class UdpPort implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UdpPort.class);

    /** For bursts and pauses of the collector. The kernel may grant less. */
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

    private final DatagramChannel channel;
    private final Responder responder;

    private UdpPort(DatagramChannel channel, Responder responder) {
        this.channel = channel;
        this.responder = responder;
    }

    static UdpPort open(InetSocketAddress address, Responder responder) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        try {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
            return new UdpPort(channel.bind(address), responder);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    void serve() {
        ByteBuffer buffer = ByteBuffer.allocateDirect(Query.BYTES_MAX);
        while (channel.isOpen()) {
            try {
                InetSocketAddress from = (InetSocketAddress) channel.receive(buffer.clear());
                byte[] query = new byte[buffer.flip().remaining()];
                buffer.get(query);
                byte[] reply = responder.respond(query, from.getAddress(), Responder.Transport.UDP);
                if (reply != null) {
                    channel.send(buffer.clear().put(reply).flip(), from);
                }
            } catch (IOException e) {
                // The sender is unreachable, or the port is closing.
                LOG.debug("DNS over UDP", e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
