package io.registry.server.http.servlet;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A socket of the HTTP port, whose thread waits for the reader only within {@link BlockedWrites}. Every response passes
 * here, also those of Spring and of Tomcat itself. A write that the socket accepts costs nothing more.
 *
 * <p><b>Threading</b>: as Tomcat's; {@link #cutOff} from any thread.
 */
final class PortSocket extends NioEndpoint.NioSocketWrapper implements Reader {

    private static final Logger LOG = LoggerFactory.getLogger(PortSocket.class);

    /** Linux calls a socket writable only when much of its buffer has drained, which takes a slow reader long. */
    private static final Duration BLOCKED_TIMEOUT = Duration.ofSeconds(60);

    /** Tomcat's own channel object goes to another connection after the close. */
    private final SocketChannel channel;

    private final BlockedWrites blocked;

    PortSocket(SocketChannel channel, NioChannel buffered, NioEndpoint endpoint, BlockedWrites blocked) {
        super(buffered, endpoint);
        this.channel = channel;
        this.blocked = blocked;
    }

    @Override
    protected void doWrite(boolean block, ByteBuffer bytes) throws IOException {
        if (!block || previousIOException != null) {
            super.doWrite(block, bytes);
            return;
        }
        super.doWrite(false, bytes);
        if (bytes.hasRemaining() || getSocket().getOutboundRemaining() > 0) {
            long timeout = getWriteTimeout();
            blocked.begin(this);
            try {
                if (timeout > 0) {
                    setWriteTimeout(Math.max(timeout, BLOCKED_TIMEOUT.toMillis()));
                }
                super.doWrite(true, bytes);
            } finally {
                setWriteTimeout(timeout);
                blocked.end(this);
            }
        }
    }

    /** The poller then reports the socket as writable, so a write listener fails too. */
    @Override
    public void cutOff() {
        try {
            channel.shutdownOutput();
        } catch (IOException e) {
            LOG.debug("connection already closed", e);
        }
    }
}
