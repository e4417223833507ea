package io.registry.server.peer;

import io.registry.api.model.ServiceKey;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroTransport;
import io.registry.distro.port.Jitter;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.PeerCallException;
import io.registry.server.core.member.PeerCalls;
import io.registry.server.net.MemberHosts;
import io.registry.server.net.RateLimitedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this node to the other members. Each member opens one stream to every other, sends its messages and calls on
 * it, and receives the replies. The two directions are independent, so a one-way partition is visible as such.
 *
 * <p>Messages arrive at most once and in order, except that a digest overtakes queued messages. They are lost if the
 * stream is down or breaks, or if the queue is full.
 *
 * <p><b>Threading</b>: {@link #start} and {@link #stop} on one thread; the other methods on any thread, without
 * blocking.
 */
public final class PeerChannel implements DistroTransport<ServiceKey, ClientData>, PeerCalls {

    private static final Logger LOG = LoggerFactory.getLogger(PeerChannel.class);

    /** Bounds each step of a graceful close. Peers detect the shutdown anyway. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMillis(500);

    /** Receives the messages of other members, on the loop. */
    @FunctionalInterface
    public interface Receiver {

        void received(DistroMessage<ServiceKey, ClientData> message);

        /** Called for a message that cannot be encoded or exceeds the frame limit. */
        default void unsendable(NodeId peer, DistroMessage<ServiceKey, ClientData> message) {}
    }

    private final PeerConfig config;
    private final LinkTransport links;
    private final Membership membership;
    private final Executor loop;
    private final MemberHosts names;
    private final Jitter jitter;
    private final LongSupplier nanos;
    private final BiConsumer<NodeId, PeerCounters> onNewMember;
    private final LongAdder refusals = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final ConcurrentMap<NodeId, OutgoingStream> outgoing = new ConcurrentHashMap<>();
    private volatile @Nullable Running running;

    /**
     * Creates a channel without opening its port.
     *
     * @param links must be the same transport on every member
     * @param loop runs tasks one at a time and never rejects them
     * @param nanos a monotonic clock
     * @param onNewMember receives each member's counters once, on the peer thread
     */
    public PeerChannel(
            PeerConfig config,
            LinkTransport links,
            Membership membership,
            Executor loop,
            MemberHosts names,
            Jitter jitter,
            LongSupplier nanos,
            BiConsumer<NodeId, PeerCounters> onNewMember) {
        this.config = config;
        this.links = links;
        this.membership = membership;
        this.loop = loop;
        this.names = names;
        this.jitter = jitter;
        this.nanos = nanos;
        this.onNewMember = onNewMember;
    }

    /** Opens the port and starts connecting to the members. */
    public void start(Receiver receiver, PeerCalls.Answers answers) throws IOException {
        Running started = new Running(receiver, answers);
        try {
            started.open();
        } catch (IOException | RuntimeException e) {
            started.thread().close();
            throw e;
        }
        running = started;
        membership.listen(members -> started.thread().execute(started::update));
        started.thread().execute(started::update);
    }

    /** Counts connections rejected by authentication or by a limit. */
    public LongAdder refusals() {
        return refusals;
    }

    /** Returns whether a member refuses this node, because it has seen a later generation of it. */
    public boolean isOutdated() {
        for (OutgoingStream stream : outgoing.values()) {
            if (stream.isOutdated()) {
                return true;
            }
        }
        return false;
    }

    /** Counts messages addressed to non-members. */
    public LongAdder unknown() {
        return unknown;
    }

    @Override
    public void send(NodeId peer, DistroMessage<ServiceKey, ClientData> message) {
        OutgoingStream stream = outgoing.get(peer);
        if (stream == null) {
            unknown.increment();
        } else {
            stream.send(message);
        }
    }

    @Override
    public boolean isConnected(NodeId peer) {
        OutgoingStream stream = outgoing.get(peer);
        return stream != null && stream.isUp();
    }

    @Override
    public CompletableFuture<byte[]> ask(NodeId peer, byte[] command, Duration deadline) {
        OutgoingStream stream = outgoing.get(peer);
        if (stream == null) {
            return CompletableFuture.failedFuture(new PeerCallException(
                    PeerCallException.Reason.UNREACHED, "node " + peer + ": not a member of the cluster"));
        }
        return stream.ask(command, deadline);
    }

    /** Briefly tries to flush the queues, then closes all streams and the port. */
    public void stop() {
        Running now = running;
        if (now == null) {
            return;
        }
        running = null;
        CountDownLatch flushed = new CountDownLatch(1);
        now.thread().execute(() -> now.finish(flushed::countDown));
        try {
            if (!flushed.await(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("graceful close of peer streams timed out");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        CountDownLatch closed = new CountDownLatch(1);
        now.thread().execute(() -> {
            List.copyOf(outgoing.values()).forEach(stream -> stream.close("this node is stopping"));
            outgoing.clear();
            now.closeIncoming();
            closed.countDown();
        });
        try {
            closed.await(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        now.context.links().close();
        if (!now.thread().close()) {
            LOG.warn("peer thread did not stop within 3 s, continuing shutdown");
        }
    }

    /** The state that exists while the port is open. */
    private final class Running implements IncomingStream.Host {

        private final PortContext context;
        private final Receiver receiver;
        private final PeerCalls.Answers answers;
        private final InstanceInterner shared = new InstanceInterner();
        private final RateLimitedLog rejectionLog = new RateLimitedLog(nanos);
        private final Map<NodeId, PeerCounters> counters = new HashMap<>();
        private final Map<NodeId, IncomingStream> incoming = new HashMap<>();

        Running(Receiver receiver, PeerCalls.Answers answers) {
            this.receiver = receiver;
            this.answers = answers;
            this.context = new PortContext(
                    config,
                    membership::clusterId,
                    links.port(refusals::increment),
                    new DistroCodec(config.self(), config.incarnation(), new InstanceInterner()),
                    new Incarnations(),
                    names,
                    jitter,
                    nanos,
                    (peer, message) -> loop.execute(() -> receiver.unsendable(peer, message)),
                    new RateLimitedLog(nanos));
        }

        void open() throws IOException {
            context.links().listen(link -> new IncomingStream(link, context, shared, this));
        }

        PeerThread thread() {
            return context.thread();
        }

        /** Opens and closes streams to match the current membership. */
        void update() {
            if (running != this) {
                return;
            }
            Map<NodeId, ClusterMember> members = new LinkedHashMap<>();
            for (ClusterMember member : membership.members()) {
                if (!member.id().equals(config.self())) {
                    members.put(member.id(), member);
                }
            }
            for (NodeId known : List.copyOf(outgoing.keySet())) {
                if (!members.containsKey(known)) {
                    OutgoingStream stream = outgoing.remove(known);
                    if (stream != null) {
                        stream.close("it is not a member any more");
                    }
                }
            }
            for (Map.Entry<NodeId, IncomingStream> each : List.copyOf(incoming.entrySet())) {
                if (!members.containsKey(each.getKey())) {
                    closeStream(each.getValue(), "node " + each.getKey() + ": not a member of the cluster any more");
                }
            }
            context.incarnations().keepOnly(members.keySet());
            for (ClusterMember member : members.values()) {
                try {
                    connectTo(member);
                } catch (RuntimeException e) {
                    LOG.error("cannot connect to a member, continuing with the others: member={}", member, e);
                }
            }
        }

        private void connectTo(ClusterMember member) {
            String text = links.addressOf(member);
            if (text.isEmpty()) {
                LOG.warn("skipping a member without a replication address: member={}", member);
                return;
            }
            HostPort address = HostPort.of(text);
            OutgoingStream known = outgoing.get(member.id());
            if (known == null) {
                OutgoingStream stream = new OutgoingStream(
                        member.id(), address.host(), address.port(), context, countersOf(member.id()));
                outgoing.put(member.id(), stream);
                stream.open();
            } else {
                known.moveTo(address.host(), address.port());
            }
        }

        private PeerCounters countersOf(NodeId peer) {
            PeerCounters known = counters.get(peer);
            if (known != null) {
                return known;
            }
            PeerCounters fresh = new PeerCounters();
            counters.put(peer, fresh);
            onNewMember.accept(peer, fresh);
            return fresh;
        }

        /** Closes all outgoing streams gracefully, then runs {@code done}. */
        void finish(Runnable done) {
            List<OutgoingStream> streams = new ArrayList<>(outgoing.values());
            if (streams.isEmpty()) {
                done.run();
                return;
            }
            int[] left = {streams.size()};
            for (OutgoingStream stream : streams) {
                stream.finish(() -> {
                    left[0]--;
                    if (left[0] == 0) {
                        done.run();
                    }
                });
            }
        }

        void closeIncoming() {
            List.copyOf(incoming.values())
                    .forEach(stream -> stream.end(IncomingLink.End.STOPPING, "the node is stopping"));
        }

        @Override
        public PeerCounters admit(IncomingStream stream, Session session) throws RefusedException {
            OutgoingStream back = outgoing.get(session.peer());
            if (back == null) {
                throw new RefusedException(
                        "node: " + session.peer() + " (expected: one of the " + outgoing.size()
                                + " other members; a new server"
                                + " is refused until it is added, and a removed one until it is added again with a new data directory)");
            }
            context.incarnations().see(session.peer(), session.incarnation());
            IncomingStream before = incoming.put(session.peer(), stream);
            if (before != null) {
                closeStream(before, "replaced by a newer stream");
            }
            back.wake();
            return countersOf(session.peer());
        }

        private void closeStream(IncomingStream stream, String cause) {
            stream.end(IncomingLink.End.OVER, cause);
        }

        @Override
        public void deliver(DistroMessage<ServiceKey, ClientData> message, Runnable taken) {
            loop.execute(() -> {
                try {
                    receiver.received(message);
                } finally {
                    taken.run();
                }
            });
        }

        @Override
        public void unreadable(Session session, long sequence) {
            send(
                    session.peer(),
                    new DistroMessage.SyncAck<>(
                            config.self(), config.incarnation(), session.incarnation(), sequence, List.of(), true));
        }

        @Override
        public PeerCalls.Answers answers() {
            return answers;
        }

        @Override
        public void refused(IncomingStream stream, String cause) {
            refusals.increment();
            if (rejectionLog.tryAcquire()) {
                LOG.warn(
                        "stream of another node refused (logged at most every 30 s):" + " from={} cause={}",
                        stream.remote(),
                        Handshake.sanitize(cause, 400));
            }
        }

        @Override
        public void ended(IncomingStream stream) {
            NodeId peer = stream.peer();
            if (peer != null) {
                incoming.remove(peer, stream);
            }
        }
    }
}
