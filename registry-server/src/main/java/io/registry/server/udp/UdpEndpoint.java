package io.registry.server.udp;

import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.Push;
import io.registry.server.core.push.Pusher;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServicePayload;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP socket that pushes to 1.x clients and receives their acknowledgements.
 *
 * <p>An unacknowledged datagram is resent once after ten seconds, unless a newer one has replaced it. More retries are
 * pointless, because clients also poll every ten seconds.
 *
 * <p><b>Threading</b>: pushes are accepted on the loop, then encoded and sent on a sender thread. A receiver thread
 * posts acknowledgements to the loop.
 */
public final class UdpEndpoint implements HttpSubscriptions.PusherFactory, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UdpEndpoint.class);

    /** Limit of the send queue in uncompressed bytes. Above it, pushes are deferred. */
    private static final int BACKLOG_MAX = 16 << 20;

    /** Memory limit for unacknowledged datagrams, in bytes. */
    private static final int UNACKNOWLEDGED_MAX = 16 << 20;

    /** Estimated size of one queued send. */
    private static final int TASK_BYTES = 128;

    /** One revision has a list for each zone. Subscribers that are shown the same have the same payload object. */
    private record Content(Datagram.Topic topic, ServicePayload list) {}

    private final InetAddress address;
    private final DistroTimer loop;
    private final Runnables onLoop;
    private final LongSupplier nanos;
    private final LongSupplier cacheMillis;
    private final Duration settle;
    private final Sender sender;
    private final SendWindows windows;
    private final Unacknowledged unacknowledged;
    private final Map<Content, Datagram> recent = new HashMap<>();
    private final LongAdder sent = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private long lastReference;
    private volatile @Nullable DatagramChannel channel;

    /** Posts tasks to the loop. */
    public interface Runnables {
        void post(Runnable task);
    }

    /**
     * Creates the endpoint.
     *
     * @param address the address to bind, on any free port
     * @param nanos a monotonic clock, also the source of datagram ids
     * @param cacheMillis how long clients cache a list
     * @param settle the delay between a response and a push. A datagram is reused only this long, so its time is never
     *     older than a response that its receiver got
     * @param thread encodes and sends datagrams in order
     */
    public UdpEndpoint(
            InetAddress address,
            DistroTimer loop,
            Runnables onLoop,
            LongSupplier nanos,
            LongSupplier cacheMillis,
            Duration settle,
            Executor thread) {
        this.address = address;
        this.loop = loop;
        this.onLoop = onLoop;
        this.nanos = nanos;
        this.cacheMillis = cacheMillis;
        this.settle = settle;
        this.sender = new Sender(thread, onLoop, BACKLOG_MAX);
        this.windows = new SendWindows(loop, onLoop);
        this.unacknowledged = new Unacknowledged(
                loop,
                this::millis,
                UNACKNOWLEDGED_MAX,
                (to, datagram) -> sender.submit(TASK_BYTES, () -> put(to, datagram)),
                failed::increment);
    }

    public void open() throws IOException {
        DatagramChannel open = DatagramChannel.open();
        open.bind(new InetSocketAddress(address, 0));
        channel = open;
    }

    /** Receives acknowledgements until the socket is closed. Blocks, so it needs its own thread. */
    public void receive() {
        DatagramChannel open = channel;
        if (open == null) {
            return;
        }
        ByteBuffer buffer = ByteBuffer.allocate(Datagram.LENGTH_MAX);
        while (open.isOpen()) {
            try {
                buffer.clear();
                SocketAddress from = open.receive(buffer);
                buffer.flip();
                long reference = UdpAcknowledgement.reference(buffer);
                if (from instanceof InetSocketAddress subscriber && reference != UdpAcknowledgement.NONE) {
                    onLoop.post(() -> {
                        unacknowledged.acknowledged(subscriber, reference);
                        windows.acknowledged(subscriber);
                    });
                }
            } catch (ClosedChannelException e) {
                return;
            } catch (SocketException e) {
                // An earlier datagram hit a closed port. The socket still works.
                LOG.debug("udp receive", e);
            } catch (IOException e) {
                LOG.warn("udp acknowledgements are not received any more: cause={}", e.toString());
                return;
            }
        }
    }

    @Override
    public Pusher to(HttpSubscriptions.Endpoint endpoint, Runnable ready) {
        InetSocketAddress to = new InetSocketAddress(endpoint.ip(), endpoint.port());
        return new Pusher() {
            @Override
            public boolean isReady() {
                return windows.isReady(to, ready) && sender.isReady(ready);
            }

            @Override
            public void send(Push push) {
                if (push instanceof Push.Service service) {
                    UdpEndpoint.this.send(to, service.answer());
                }
            }

            @Override
            public void whenWritten(Runnable task) {
                sender.submit(TASK_BYTES, task);
            }

            @Override
            public boolean acknowledges() {
                return false;
            }

            @Override
            public boolean takesChanges() {
                return false;
            }
        };
    }

    public long sent() {
        return sent.sum();
    }

    /** Returns the number of datagrams that could not be sent or were never acknowledged. */
    public long failed() {
        return failed.sum();
    }

    private void send(InetSocketAddress to, ServiceAnswer answer) {
        Content content = new Content(Datagram.Topic.of(answer), answer.payload());
        Datagram known = recent.get(content);
        Datagram datagram =
                known != null && millis() - known.madeMillis <= settle.toMillis() ? known : begin(content, answer);
        unacknowledged.await(to, datagram);
        windows.sent(to);
        sender.submit(TASK_BYTES, () -> put(to, datagram));
    }

    private Datagram begin(Content content, ServiceAnswer answer) {
        lastReference = Math.max(lastReference + 1, nanos.getAsLong());
        Datagram datagram = new Datagram(answer, lastReference, millis(), cacheMillis.getAsLong());
        recent.put(content, datagram);
        Cancellable unused = loop.after(settle, () -> recent.remove(content, datagram));
        sender.submit(answer.payload().length(), () -> {
            int length = datagram.bytes().length;
            onLoop.post(() -> unacknowledged.made(datagram, length));
        });
        return datagram;
    }

    private void put(InetSocketAddress to, Datagram datagram) {
        DatagramChannel open = channel;
        byte[] bytes = datagram.bytes();
        if (open == null || bytes.length == 0) {
            failed.increment();
            return;
        }
        try {
            open.send(ByteBuffer.wrap(bytes), to);
            sent.increment();
        } catch (IOException e) {
            LOG.debug("udp send: to={}", to, e);
            failed.increment();
        }
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    @Override
    public void close() throws IOException {
        DatagramChannel open = channel;
        if (open != null) {
            open.close();
        }
    }
}
