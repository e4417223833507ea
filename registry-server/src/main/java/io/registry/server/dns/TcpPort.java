package io.registry.server.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * DNS over TCP (RFC 7766): any number of queries per connection, each after two bytes of length. A connection is not
 * read while a reply waits for it. If all connections are taken, the host that has the most gives up its longest idle one.
 *
 * <p><b>Threading</b>: {@link #serve} needs a thread of its own, which owns all connections; {@link #close} ends it
 * from any other.
 */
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
    private static final long SWEEP_MILLIS = 1_000;
    private static final int LENGTH_BYTES = 2;

    /** Those who only get REFUSED may fill a tenth of the connections, so that they cannot lock out the others. */
    private static final int REFUSED_SHARE = 10;

    /** Holds the longest reply. The kernel would otherwise grow it to megabytes for a client that does not read. */
    private static final int SEND_BUFFER_BYTES = 128 << 10;

    private final ServerSocketChannel server;
    private final Selector selector;
    private final Responder responder;
    private final Limits limits;
    private final LongSupplier nanos;
    private final AtomicInteger count;
    private final LongAdder rejected;

    /** The one that has been idle longest comes first. */
    private final Set<Connection> connections = new LinkedHashSet<>();

    private final Map<InetAddress, Integer> countByHost = new HashMap<>();

    private int unsentBytes;
    private long acceptAgainNanos;

    /** Opens the port. {@code count} follows the open connections, and {@code rejected} those closed at a limit. */
    TcpPort(
            InetSocketAddress address,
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
        acceptAgainNanos = nanos.getAsLong();
        server = ServerSocketChannel.open();
        try {
            server.bind(address, limits.connections()).configureBlocking(false);
            selector = Selector.open();
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    void serve() {
        try {
            SelectionKey accepting = server.register(selector, 0);
            while (!Thread.currentThread().isInterrupted()) {
                accepting.interestOps(nanos.getAsLong() - acceptAgainNanos >= 0 ? SelectionKey.OP_ACCEPT : 0);
                selector.select(this::onReady, SWEEP_MILLIS);
                closeIdle();
            }
        } catch (IOException | ClosedSelectorException | CancelledKeyException e) {
            if (server.isOpen()) {
                LOG.error("DNS over TCP has stopped", e);
            }
        } finally {
            List.copyOf(connections).forEach(Connection::close);
        }
    }

    private void onReady(SelectionKey key) {
        if (key.attachment() instanceof Connection connection) {
            try {
                connection.proceed(key);
            } catch (IOException e) {
                LOG.debug("DNS over TCP", e);
                connection.close();
            }
            return;
        }
        try {
            accept();
        } catch (IOException e) {
            // Out of file descriptors, most likely. The port stays ready, so trying again at once would spin.
            LOG.debug("DNS over TCP: accept", e);
            acceptAgainNanos = nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS);
        }
    }

    private void accept() throws IOException {
        SocketChannel channel = server.accept();
        if (channel == null) {
            return;
        }
        Connection connection = new Connection(channel);
        if (!responder.mayAsk(connection.from) && connections.size() >= limits.connections() / REFUSED_SHARE) {
            connection.reject();
            return;
        }
        if (connections.size() >= limits.connections()) {
            makeRoom();
        }
        countByHost.merge(connection.from, 1, Integer::sum);
        connection.touch();
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true)
                    .setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES)
                    .configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ, connection);
        } catch (IOException e) {
            LOG.debug("DNS over TCP", e);
            connection.close();
        }
    }

    private void makeRoom() {
        Integer most = Collections.max(countByHost.values());
        connections.stream()
                .filter(connection -> most.equals(countByHost.get(connection.from)))
                .findFirst()
                .ifPresent(Connection::reject);
    }

    private void closeIdle() {
        long now = nanos.getAsLong();
        while (!connections.isEmpty()) {
            Connection oldest = connections.iterator().next();
            if (now - oldest.activeNanos < limits.idle().toNanos()) {
                return;
            }
            oldest.close();
        }
    }

    @Override
    public void close() throws IOException {
        try (selector) {
            server.close();
        }
    }

    private final class Connection {
        private final SocketChannel channel;
        private final InetAddress from;
        private final ByteBuffer received = ByteBuffer.allocate(LENGTH_BYTES + Query.BYTES_MAX);
        private @Nullable ByteBuffer unsent;
        private long activeNanos;

        Connection(SocketChannel channel) {
            this.channel = channel;
            this.from = channel.socket().getInetAddress();
        }

        void touch() {
            activeNanos = nanos.getAsLong();
            connections.remove(this);
            connections.add(this);
            count.set(connections.size());
        }

        /** Reads at most once, so that a busy connection cannot keep the others waiting. */
        void proceed(SelectionKey key) throws IOException {
            if (unsent != null) {
                write(unsent);
            } else if (channel.read(received) < 0) {
                close();
                return;
            }
            received.flip();
            while (unsent == null && received.remaining() >= LENGTH_BYTES) {
                int length = received.getChar(received.position());
                if (length > Query.BYTES_MAX) {
                    reject();
                    return;
                }
                if (received.remaining() < LENGTH_BYTES + length) {
                    break;
                }
                byte[] query = new byte[received.getChar()];
                received.get(query);
                answer(query);
            }
            received.compact();
            if (unsentBytes > limits.unsentBytes()) {
                reject();
            } else {
                key.interestOps(unsent == null ? SelectionKey.OP_READ : SelectionKey.OP_WRITE);
            }
        }

        private void answer(byte[] query) throws IOException {
            byte[] reply = responder.respond(query, from, Responder.Transport.TCP);
            if (reply != null) {
                touch();
                ByteBuffer frame = ByteBuffer.allocate(LENGTH_BYTES + reply.length);
                write(frame.putChar((char) reply.length).put(reply).flip());
            } else if (responder.withholds()) {
                throw new IOException("not ready: closing, so that the resolver asks the next member at once");
            }
        }

        private void write(ByteBuffer frame) throws IOException {
            channel.write(frame);
            keep(frame.hasRemaining() ? frame : null);
        }

        private void keep(@Nullable ByteBuffer frame) {
            unsentBytes += (frame == null ? 0 : frame.capacity()) - (unsent == null ? 0 : unsent.capacity());
            unsent = frame;
        }

        private void reject() {
            rejected.increment();
            close();
        }

        void close() {
            keep(null);
            if (connections.remove(this)) {
                countByHost.computeIfPresent(from, (host, open) -> open == 1 ? null : open - 1);
            }
            count.set(connections.size());
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("DNS over TCP: close", e);
            }
        }
    }
}
