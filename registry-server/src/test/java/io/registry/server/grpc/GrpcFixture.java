package io.registry.server.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.registry.proto.codec.Pushes;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.MalformedEnvelopeException;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.DenialReport;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.config.ConfigLimits;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.TextCheck;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.net.Sockets;
import io.registry.server.net.ip.IpNetworks;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The streams of a node over a real core, on manual time and without sockets. */
final class GrpcFixture {

    static final String SETUP =
            "{\"clientVersion\":\"test\",\"labels\":{\"module\":\"naming\",\"AppName\":\"app\"},\"abilityTable\":{}}";

    final CoreFixture core = new CoreFixture();
    final Readiness readiness = new Readiness(() -> null);
    final GrpcCounters counters = new GrpcCounters();
    final HeldBack heldBack = new HeldBack("here", core.time);
    final List<SocketAddress> closed = new ArrayList<>();
    final Map<Sockets.Ends, Long> sentBytes = new HashMap<>();
    final ConnectionManager manager;
    final StreamAcceptor streams;
    final LargeRequests large;
    final Set<Sockets.Ends> unreadSockets = new HashSet<>();
    private final RequestAcceptor requests;
    private final InboundBudget inbound;
    private int ports = 1_000;

    GrpcFixture(GrpcConfig.Limits limits, String... trustedProxies) {
        GrpcConfig config = new GrpcConfig(
                "127.0.0.1",
                0,
                GrpcConfig.Transport.DEFAULTS,
                limits,
                GrpcConfig.Unfinished.DEFAULTS,
                GrpcConfig.Idle.DEFAULTS);
        LongSupplier nanos = () -> core.time.monotonicMillis() * 1_000_000;
        LongSupplier ids = new AtomicLong(1L << 48)::incrementAndGet;
        Pushes pushes = new Pushes("127.0.0.1", "node", 1);
        manager = new ConnectionManager(
                limits,
                IpNetworks.of(List.of(trustedProxies)),
                new OutboundBudget(1 << 20, 1 << 20),
                core.operators.connections(),
                counters,
                new Closing(),
                pushes,
                new ConnectionIds(0),
                ids,
                core.time::wallMillis,
                nanos);
        UnreadResponses unread = new UnreadResponses(1 << 20, manager, counters, nanos);
        streams = new StreamAcceptor(
                new ConnectionSetup(
                        manager, pushes, counters, config.transport().clientMessageBytes()),
                manager,
                unread,
                core.operators.connections(),
                counters,
                nanos,
                new GrpcConfig.Transport(1, 1, 1, 1, 1, 1, false));
        readiness.enter(Readiness.Phase.UP);
        Authorizer authorizer = authorizer(core);
        large = new LargeRequests(32 << 20, new Closing(), core.loop, nanos, heldBack);
        requests = new RequestAcceptor(
                readiness,
                manager,
                unread,
                large,
                authorizer,
                namingCalls(core),
                configCalls(core, authorizer),
                ListCompression.NONE,
                counters,
                nanos);
        inbound = new InboundBudget(config.unfinished(), manager, counters, nanos);
        new IdleWatch(config, manager, counters, pushes, ids, core.loop, nanos).start();
    }

    static Authorizer authorizer(CoreFixture core) {
        AccessPolicy policy = new AccessPolicy(
                core.store,
                credentials -> Authenticator.Identity.unknown("user not found!"),
                new AccessConfig(AccessConfig.Login.OPEN, AccessConfig.Login.REQUIRED, AccessConfig.Login.OPEN),
                new DenialReport(() -> 0),
                () -> 0,
                denial -> {});
        return new Authorizer(policy, event -> core.witness.accept(event));
    }

    static ConfigRequests configCalls(CoreFixture core, Authorizer authorizer) {
        ConfigOperator configuration = new ConfigOperator(
                core.store,
                new UnkeptLog(core.loop, core.store, core.services::changed, () -> core.logInOrder),
                () -> 0,
                () -> 1,
                () -> true,
                new ConfigLimits(1_000, 1_000, new ConfigLimits.History(30, Duration.ofDays(30), 1 << 20)),
                TextCheck.NONE,
                null);
        return new ConfigRequests(configuration, core.configListeners, authorizer, 1 << 20);
    }

    static NamingCalls namingCalls(CoreFixture core) {
        return new NamingCalls(
                core.operators.connections(),
                core.operators.instances(),
                core.subscriberWait,
                core.discovery,
                System::currentTimeMillis,
                1_000);
    }

    private final class Closing implements Sockets {
        @Override
        public Executor thread(Ends socket) {
            return Runnable::run;
        }

        @Override
        public long sentBytes(Ends socket) {
            return sentBytes.getOrDefault(socket, 0L);
        }

        @Override
        public void setReading(Ends socket, boolean reading) {
            boolean changed = reading ? unreadSockets.remove(socket) : unreadSockets.add(socket);
            if (!changed) {
                throw new AssertionError("reading is already " + reading);
            }
        }

        @Override
        public void refuse(Ends socket) {
            closed.add(socket.remote());
        }

        @Override
        public void close(Ends socket) {
            closed.add(socket.remote());
        }
    }

    static GrpcConfig.Limits limits(int total, int perAddress, int perApplication, int pending) {
        return new GrpcConfig.Limits(total, perAddress, perApplication, pending, Duration.ofSeconds(15));
    }

    Connection open() {
        return open(ports++);
    }

    Connection open(int port) {
        return manager.opened(new Sockets.Ends(null, new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
    }

    /** Sends a unary request without fields and returns the response body. */
    String request(Connection connection, String type) {
        return request(connection, type, "{}");
    }

    String request(Connection connection, String type, String body) {
        return new String(begin(connection, type, body).sent.get(0).joinedBody(), StandardCharsets.UTF_8);
    }

    /** Sends a unary request, whose response may come later. */
    FakeCall begin(Connection connection, String type, String body) {
        FakeCall call = new FakeCall(connection);
        inbound.newServerStreamTracer("request", new Metadata())
                .filterContext(Context.ROOT)
                .run(() -> {
                    Stream unary = new Stream(call, requests.startCall(call, new Metadata()));
                    unary.say(type, body);
                    unary.listener().onHalfClose();
                });
        return call;
    }

    /** Opens a stream on a transport. */
    Stream stream(Connection connection) {
        FakeCall call = new FakeCall(connection);
        return new Stream(call, streams.startCall(call, new Metadata()));
    }

    /** Opens a transport and sets it up. */
    Client connect() {
        Connection connection = open();
        Stream stream = stream(connection);
        stream.say("ConnectionSetupRequest", SETUP);
        return new Client(connection, stream);
    }

    record Client(Connection connection, Stream stream) {}

    record Stream(FakeCall call, ServerCall.Listener<Envelope> listener) {

        void say(String type, String body) {
            try {
                listener.onMessage(Envelope.decode(
                        OutboundEnvelope.request(type, Map.of(), "127.0.0.1", body.getBytes(StandardCharsets.UTF_8))
                                .toBytes()));
            } catch (MalformedEnvelopeException e) {
                throw new AssertionError(e);
            }
        }

        String lastBody() {
            OutboundEnvelope last = call.sent.get(call.sent.size() - 1);
            return new String(last.joinedBody(), StandardCharsets.UTF_8);
        }
    }
}
