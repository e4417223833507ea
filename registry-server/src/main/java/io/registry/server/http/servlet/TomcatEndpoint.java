package io.registry.server.http.servlet;

import io.registry.server.http.servlet.HttpConnections.Connection;
import io.registry.server.http.servlet.HttpConnections.Phase;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLEngine;
import org.apache.coyote.Processor;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.apache.tomcat.util.net.openssl.ciphers.Cipher;
import org.apache.tomcat.util.net.openssl.ciphers.Group;
import org.apache.tomcat.util.net.openssl.ciphers.SignatureScheme;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tomcat's socket layer, changed so that clients cannot lock out probes and members. Tomcat alone would stop accepting
 * at its connection limit, and has one queue for its threads.
 *
 * <p>Here {@link HttpConnections} decides which sockets stay. While all of Tomcat's threads are busy, a reserve thread
 * looks at the first bytes of each new request: it serves {@link ReservedPaths} itself, and queues the others for Tomcat.
 * At most a quarter of the threads wait for readers; see {@link BlockedWrites}.
 *
 * <p><b>Threading</b>: Tomcat's acceptor, poller and workers, and the reserve.
 */
final class TomcatEndpoint extends NioEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(TomcatEndpoint.class);
    private static final Duration ACCEPT_RETRY = Duration.ofMillis(5);

    /** Which threads serve a socket's current request while Tomcat's are busy. */
    private enum Lane {
        /** The request has not begun. */
        UNKNOWN,
        CLIENT,
        RESERVED
    }

    private static final class Tracked {

        final Connection connection;
        volatile Lane lane = Lane.UNKNOWN;

        /** Set while a reserve thread runs an event of a request that it has yet to look at. */
        volatile boolean triage;

        Tracked(Connection connection) {
            this.connection = connection;
        }
    }

    private final ConcurrentMap<SocketWrapperBase<?>, Tracked> sockets = new ConcurrentHashMap<>();

    /** The events that run on Tomcat's threads or wait for one. */
    private final AtomicInteger clientEvents = new AtomicInteger();

    /** The reserve threads that slow paths may hold, so that the others stay free for probes and members. */
    private final Semaphore slowRequests = new Semaphore(4);

    private volatile @Nullable HttpCapacity capacity;
    private volatile @Nullable BlockedWrites blockedWrites;
    private @Nullable Future<?> deadlines;

    void limit(HttpCapacity limits) {
        capacity = limits;
    }

    /** Tomcat's HTTP/2 refuses a host name with an underscore, so a client that calls by one gets HTTP/1.1. */
    @Override
    protected SSLEngine createSSLEngine(
            @Nullable String host,
            List<Cipher> ciphers,
            @Nullable List<String> offered,
            List<String> protocols,
            List<Group> groups,
            List<SignatureScheme> signatures) {
        boolean hasUnderscore = host != null && host.contains("_");
        return super.createSSLEngine(host, ciphers, hasUnderscore ? List.of() : offered, protocols, groups, signatures);
    }

    private HttpCapacity capacity() {
        return Objects.requireNonNull(capacity, "limit() comes before the start");
    }

    @Override
    public void startInternal() throws Exception {
        HttpConnections all = capacity().connections();
        setMaxConnections(-1);
        blockedWrites =
                new BlockedWrites(Math.max(1, getMaxThreads() / 4), capacity().counters().buffers);
        super.startInternal();
        Duration timeout = Duration.ofMillis(getConnectionTimeout());
        if (timeout.toMillis() > 0) {
            deadlines = getUtilityExecutor()
                    .scheduleWithFixedDelay(() -> all.closeOverdue(timeout), 1, 1, TimeUnit.SECONDS);
        }
    }

    @Override
    public void stopInternal() {
        if (deadlines != null) {
            deadlines.cancel(false);
        }
        super.stopInternal();
    }

    /** Runs on the acceptor, for each accepted socket. Replaces Tomcat's method, which has no hook for a {@link PortSocket}. */
    @Override
    protected boolean setSocketOptions(SocketChannel channel) {
        while (!capacity().connections().makeRoomForNew() && !isPaused()) {
            LockSupport.parkNanos(ACCEPT_RETRY.toNanos());
        }
        NioChannel buffered = bufferedChannel();
        PortSocket socket = new PortSocket(channel, buffered, this, Objects.requireNonNull(blockedWrites));
        socket.setKeepAliveLeft(getMaxKeepAliveRequests());
        socket.setReadTimeout(getConnectionTimeout());
        socket.setWriteTimeout(getConnectionTimeout());
        // Tomcat closes the socket that it finds here if this method returns false.
        connections.put(channel, socket);
        try {
            buffered.reset(channel, socket);
            socketProperties.setProperties(channel.socket());
            channel.configureBlocking(false);
            getPoller().register(socket);
        } catch (IOException | RuntimeException e) {
            LOG.warn("accepted connection not set up: cause={}", e.toString());
            return false;
        }
        track(socket);
        return true;
    }

    private NioChannel bufferedChannel() {
        NioChannel recycled = getNioChannels() == null ? null : getNioChannels().pop();
        return recycled != null
                ? recycled
                : createChannel(new SocketBufferHandler(
                        socketProperties.getAppReadBufSize(),
                        socketProperties.getAppWriteBufSize(),
                        socketProperties.getDirectBuffer()));
    }

    /** The poller may report a socket, and even close it, before the acceptor gets here. */
    private Tracked track(SocketWrapperBase<NioChannel> socket) {
        Tracked tracked = sockets.get(socket);
        if (tracked == null) {
            tracked = sockets.computeIfAbsent(
                    socket,
                    same -> new Tracked(capacity().connections().add(() -> abort(socket), socket::hasDataToWrite)));
            if (socket.isClosed()) {
                untrack(socket);
            }
        }
        return tracked;
    }

    private void untrack(SocketWrapperBase<?> socket) {
        Tracked tracked = sockets.remove(socket);
        if (tracked != null) {
            tracked.connection.closed();
        }
    }

    /** Ends a connection as Tomcat does after a timeout, so that the listeners of its request release their memory. */
    private void abort(SocketWrapperBase<NioChannel> socket) {
        // An error page must not block this thread.
        ((PortSocket) socket).cutOff();
        socket.setError(new IOException("evicted or overdue"));
        super.processSocket(socket, SocketEvent.ERROR, false);
        socket.close();
    }

    @Override
    public boolean processSocket(@Nullable SocketWrapperBase<NioChannel> socket, SocketEvent event, boolean dispatch) {
        if (socket == null) {
            return false;
        }
        Tracked tracked = track(socket);
        tracked.connection.queue(event == SocketEvent.OPEN_READ);
        if (!dispatch) {
            run(tracked, socket, event, false);
            return true;
        }
        if (clientEvents.get() + capacity().counters().resumed.get() < getMaxThreads()) {
            return runAsClient(tracked, socket, event);
        }
        boolean reserved = tracked.lane == Lane.RESERVED || tracked.connection.isMember();
        if (reserved || tracked.lane == Lane.UNKNOWN) {
            return submit(capacity().reserve(), () -> run(tracked, socket, event, !reserved));
        }
        return runAsClient(tracked, socket, event);
    }

    private boolean runAsClient(Tracked tracked, SocketWrapperBase<NioChannel> socket, SocketEvent event) {
        clientEvents.incrementAndGet();
        boolean submitted = submit(getExecutor(), () -> {
            try {
                run(tracked, socket, event, false);
            } finally {
                clientEvents.decrementAndGet();
            }
        });
        if (!submitted) {
            clientEvents.decrementAndGet();
        }
        return submitted;
    }

    /** Evicts only here, where the thread holds no socket's lock: it needs that of the evicted one. */
    private boolean submit(@Nullable Executor executor, Runnable task) {
        try {
            if (executor != null) {
                executor.execute(() -> {
                    task.run();
                    capacity().connections().trim();
                });
            }
            return executor != null;
        } catch (RejectedExecutionException e) {
            LOG.debug("socket event dropped, the server is stopping", e);
            return false;
        }
    }

    private void run(Tracked tracked, SocketWrapperBase<NioChannel> socket, SocketEvent event, boolean triage) {
        if (!tracked.connection.start()) {
            return;
        }
        socket.getLock().lock();
        try {
            tracked.triage = triage;
            super.processSocket(socket, event, false);
            // HTTP/2 has timeouts of its own. Without this, the deadline for a request's head would close it.
            if (socket.getCurrentProcessor() instanceof Processor processor && processor.isUpgrade()) {
                entered(socket, Phase.BODY, true, true);
            }
        } finally {
            socket.getLock().unlock();
            tracked.connection.finish();
        }
    }

    /** Reports what the processing of an event has led to; see {@link Connection#enter}. */
    void entered(SocketWrapperBase<?> socket, Phase phase, boolean withRequest, boolean answered) {
        Tracked tracked = sockets.get(socket);
        if (tracked != null) {
            tracked.connection.enter(phase, withRequest, answered);
            if (phase == Phase.IDLE) {
                tracked.lane = Lane.UNKNOWN;
            } else if (answered || tracked.lane == Lane.UNKNOWN) {
                tracked.lane = Lane.CLIENT;
            }
        }
    }

    void markMember(SocketWrapperBase<?> socket) {
        Tracked tracked = sockets.get(socket);
        if (tracked != null && !tracked.connection.isMember()) {
            tracked.connection.markMember();
        }
    }

    @Override
    public void setHandler(Handler<NioChannel> protocol) {
        super.setHandler(new Admission(protocol));
    }

    /** Sees each event after the TLS handshake, and before Tomcat allocates the buffers of a request. */
    private final class Admission implements Handler<NioChannel> {

        private final Handler<NioChannel> protocol;

        Admission(Handler<NioChannel> protocol) {
            this.protocol = protocol;
        }

        @Override
        public SocketState process(SocketWrapperBase<NioChannel> socket, SocketEvent event) {
            Tracked tracked = sockets.get(socket);
            if (tracked == null || tracked.lane != Lane.UNKNOWN || event != SocketEvent.OPEN_READ) {
                return protocol.process(socket, event);
            }
            try {
                return tracked.triage ? triage(tracked, socket) : begin(tracked, socket);
            } catch (IOException e) {
                LOG.debug("connection closed before its request", e);
                return SocketState.CLOSED;
            }
        }

        private SocketState begin(Tracked tracked, SocketWrapperBase<NioChannel> socket) throws IOException {
            if (tracked.connection.shouldYield() && socket.isReadyForRead() && !isReserved(socket)) {
                capacity().counters().connections.increment();
                socket.setKeepAliveLeft(1);
            }
            return protocol.process(socket, SocketEvent.OPEN_READ);
        }

        private SocketState triage(Tracked tracked, SocketWrapperBase<NioChannel> socket) throws IOException {
            if (!socket.isReadyForRead()) {
                socket.registerReadInterest();
                return SocketState.OPEN;
            }
            boolean slow = capacity().paths().isSlowRequestedBy(received(socket));
            if (slow ? slowRequests.tryAcquire() : isReserved(socket)) {
                // The rest of a slow request that arrives in pieces would hold no permit.
                tracked.lane = slow ? Lane.CLIENT : Lane.RESERVED;
                // A pipelined request would run on this thread too.
                socket.setKeepAliveLeft(1);
                try {
                    return protocol.process(socket, SocketEvent.OPEN_READ);
                } finally {
                    if (slow) {
                        slowRequests.release();
                    }
                }
            }
            capacity().counters().threads.increment();
            tracked.connection.queue(false);
            return runAsClient(tracked, socket, SocketEvent.OPEN_READ) ? SocketState.OPEN : SocketState.CLOSED;
        }

        private boolean isReserved(SocketWrapperBase<NioChannel> socket) {
            return capacity().paths().isRequestedBy(received(socket));
        }

        /** Returns the bytes that {@code isReadyForRead} has buffered. */
        private ByteBuffer received(SocketWrapperBase<NioChannel> socket) {
            SocketBufferHandler buffers = socket.getSocketBufferHandler();
            buffers.configureReadBufferForRead();
            return buffers.getReadBuffer();
        }

        @Override
        public void release(SocketWrapperBase<NioChannel> socket) {
            untrack(socket);
            protocol.release(socket);
        }

        @Override
        public Object getGlobal() {
            return protocol.getGlobal();
        }

        @Override
        public void pause() {
            protocol.pause();
        }

        @Override
        public void recycle() {
            protocol.recycle();
        }
    }
}
