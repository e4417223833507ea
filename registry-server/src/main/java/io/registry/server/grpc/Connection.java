package io.registry.server.grpc;

import io.grpc.Attributes;
import io.grpc.Status;
import io.registry.distro.model.ClientId;
import io.registry.proto.envelope.ClientMessageLimit;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.auth.Principal;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.push.MessageLimit;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.Viewer;
import io.registry.server.diagnostics.CallerNames;
import io.registry.server.net.Sockets;
import io.registry.server.net.ip.CallerAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC transport. After setup it is also one client of this node.
 *
 * <p><b>Threading</b>: {@link ConnectionManager} changes the state. The other mutable fields are volatile, and any
 * thread may set them.
 */
final class Connection {

    /** The transport attribute that gives every call its connection. */
    static final Attributes.Key<Connection> KEY = Attributes.Key.create("registry-connection");

    /** The time a client gets to find another server after it was asked to move. */
    private static final long DRAINS_WITHIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final MessageLimit BEFORE_SETUP = new MessageLimit(ClientMessageLimit.DEFAULT, false);

    private static final GrayClient NO_CLAIMS = new GrayClient("", Map.of(), "");

    /** PENDING until setup, JOINING while the core adds the client, then REGISTERED. GONE is final. */
    enum State {
        PENDING,
        JOINING,
        REGISTERED,
        GONE
    }

    private final ClientId client;
    private final Sockets.Ends socket;
    private final Executor transport;
    private final CallerAddress source;
    private final long openedMillis;
    private volatile long unusedSinceNanos;
    private final AtomicReference<State> state = new AtomicReference<>(State.PENDING);
    private final AtomicLong unfinishedBytes = new AtomicLong();
    private final AtomicLong firstExpiry = new AtomicLong(Principal.NO_END);
    private final OutboundResponses answers;
    private final UnreadResponses.Backlog backlog = new UnreadResponses.Backlog();
    private final LargeRequests.Line line = new LargeRequests.Line();
    private final CompletableFuture<Boolean> setupWait = new CompletableFuture<>();
    private volatile @Nullable StreamWriter stream;
    private volatile boolean sentServerCheck;
    private volatile CallerAddress address;
    private volatile Origin origin;
    private volatile String application = "";
    private volatile GrayClient claims = NO_CLAIMS;
    private volatile MessageLimit limit = BEFORE_SETUP;
    private volatile Selection everything = Selection.ALL;
    private volatile Principal user = Principal.ANONYMOUS;
    private volatile long drainedNanos;
    private volatile boolean drained;
    private volatile boolean timedOut;
    private volatile long activeNanos;
    private volatile long probe;
    private volatile long unreadSinceNanos;
    private volatile boolean unread;

    Connection(
            ClientId client,
            Sockets.Ends socket,
            boolean proxied,
            Executor transport,
            OutboundBudget outbound,
            long openedMillis,
            long nowNanos) {
        this.client = client;
        this.socket = socket;
        this.transport = transport;
        this.answers = new OutboundResponses(outbound, transport);
        this.source = new CallerAddress(socket.remote().getAddress().getHostAddress(), "", proxied);
        this.address = source;
        this.origin = Origin.of(Origin.Protocol.GRPC, source);
        this.openedMillis = openedMillis;
        this.unusedSinceNanos = nowNanos;
        this.activeNanos = nowNanos;
    }

    ClientId client() {
        return client;
    }

    Sockets.Ends socket() {
        return socket;
    }

    InetSocketAddress remote() {
        return socket.remote();
    }

    Executor transport() {
        return transport;
    }

    Origin origin() {
        return origin;
    }

    /** Returns what the socket proves. */
    CallerAddress source() {
        return source;
    }

    /** Returns the source with what the client has declared at its setup. */
    CallerAddress address() {
        return address;
    }

    String remoteIp() {
        return source.proven();
    }

    long openedMillis() {
        return openedMillis;
    }

    /** Returns the time since a transport was opened, carried a health check, or had its stream ended by the client. */
    long unusedNanos(long nowNanos) {
        return nowNanos - unusedSinceNanos;
    }

    void unused(long nowNanos) {
        unusedSinceNanos = nowNanos;
    }

    State state() {
        return Objects.requireNonNull(state.get());
    }

    boolean registered() {
        return state.get() == State.REGISTERED;
    }

    boolean move(State from, State to) {
        return state.compareAndSet(from, to);
    }

    State end() {
        return Objects.requireNonNull(state.getAndSet(State.GONE));
    }

    /** Completes with true at the setup, or with false once {@link SetupWait} has given up. */
    CompletableFuture<Boolean> setupWait() {
        return setupWait;
    }

    /** Must be called before JOINING ends. */
    void joined(StreamWriter joinedStream, ConnectionDetails details, MessageLimit joinedLimit) {
        stream = joinedStream;
        address = details.address();
        application = details.appName();
        origin = Origin.of(Origin.Protocol.GRPC, details.address()).declaring(CallerNames.declared(details));
        claims = new GrayClient(details.address().claimed(), details.labels(), details.version());
        everything = application.equals(MirrorIds.APPLICATION)
                ? Selection.ALL
                : Selection.of("", Viewer.overGrpc(details.zone(), origin.apparentAddress()));
        limit = joinedLimit;
    }

    /** Returns what this client is shown of some clusters. Most subscriptions share one object. */
    Selection selection(String clusters, boolean healthyOnly) {
        return clusters.isEmpty() && !healthyOnly
                ? everything
                : new Selection(clusters, healthyOnly, everything.viewer());
    }

    /** Returns the largest message that the client receives. */
    MessageLimit limit() {
        return limit;
    }

    /** Records the user of an authorized request for {@link RightsWatch}. */
    void usedBy(Principal caller) {
        if (caller.isKnown() && !caller.equals(user)) {
            user = caller;
            firstExpiry.accumulateAndGet(caller.provenUntilMillis(), Math::min);
        }
    }

    /** Returns true once after a JWT that this connection has used expires. */
    boolean takeExpiry(long nowMillis) {
        if (firstExpiry.get() > nowMillis) {
            return false;
        }
        firstExpiry.set(Principal.NO_END);
        long next = user.provenUntilMillis();
        if (next > nowMillis) {
            firstExpiry.accumulateAndGet(next, Math::min);
        }
        return true;
    }

    Principal user() {
        return user;
    }

    /** Returns the push stream, or null before setup. */
    @Nullable
    StreamWriter stream() {
        return stream;
    }

    /** Returns the application name that the client sent; empty before setup. */
    String application() {
        return application;
    }

    /** Returns what the client has declared at its setup. */
    GrayClient claims() {
        return claims;
    }

    boolean has(SdkFault fault) {
        return fault.affects(claims.version());
    }

    /** Writes to the push stream, if there is one. */
    void write(OutboundEnvelope message) {
        StreamWriter to = stream;
        if (to != null) {
            to.write(message);
        }
    }

    /** Closes the push stream, if there is one. */
    void endStream(Status status) {
        StreamWriter to = stream;
        if (to != null) {
            to.end(status);
        }
    }

    /** Records that this node asked the client to move, so its disconnect does not count as a failure. */
    void markDrained(long nowNanos) {
        drainedNanos = nowNanos;
        drained = true;
    }

    /** Returns whether the client was recently asked to move. A later disconnect is an ordinary one. */
    boolean drained(long nowNanos) {
        return drained && nowNanos - drainedNanos < DRAINS_WITHIN_NANOS;
    }

    /** Records that the connection is closed because it failed an idle probe. */
    void markTimedOut() {
        timedOut = true;
    }

    boolean timedOut() {
        return timedOut;
    }

    void active(long nowNanos) {
        activeNanos = nowNanos;
    }

    long activeNanos() {
        return activeNanos;
    }

    void probe(long id) {
        probe = id;
    }

    /** Returns the id of the outstanding idle probe, or 0. */
    long probe() {
        return probe;
    }

    void noteServerCheck() {
        sentServerCheck = true;
    }

    boolean sentServerCheck() {
        return sentServerCheck;
    }

    OutboundResponses answers() {
        return answers;
    }

    UnreadResponses.Backlog backlog() {
        return backlog;
    }

    LargeRequests.Line line() {
        return line;
    }

    /** Adjusts the bytes buffered for incomplete inbound messages and returns the new total. */
    long addUnfinished(long bytes) {
        return unfinishedBytes.addAndGet(bytes);
    }

    long unfinishedBytes() {
        return unfinishedBytes.get();
    }

    /** Samples the push stream and returns how long it has been blocked, counted from the first blocked sample. */
    long unreadNanos(long nowNanos) {
        StreamWriter of = stream;
        if (of == null || of.isReady()) {
            unread = false;
            return 0;
        }
        if (!unread) {
            unreadSinceNanos = nowNanos;
            unread = true;
        }
        return nowNanos - unreadSinceNanos;
    }

    /** Records that the push stream is writable again. */
    void read() {
        unread = false;
    }
}
