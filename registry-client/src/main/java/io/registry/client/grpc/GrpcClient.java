package io.registry.client.grpc;

import io.registry.api.ClientStatus.State;
import io.registry.client.grpc.ServerChecks.Checked;
import io.registry.client.runtime.ClientCounters;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.ClientVersion;
import io.registry.client.runtime.Outcome;
import io.registry.client.server.Hedge;
import io.registry.client.server.ListSource;
import io.registry.client.server.ServerAddress;
import io.registry.client.server.ServerList;
import io.registry.proto.codec.KnownHosts;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.codec.Requests;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.AwaitSubscribersRequest;
import io.registry.proto.payload.ClientRequest;
import io.registry.proto.payload.ConnectionSetupRequest;
import io.registry.proto.payload.HealthCheckRequest;
import io.registry.proto.payload.PayloadError;
import io.registry.proto.payload.ServerPush;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one connection to one of the servers.
 *
 * <pre>
 *             first connection            lost or redirected
 *   STARTING ------------------> CONNECTED -----------------> SWITCHING
 *                                    ^                            |
 *                                    +----------------------------+
 *                                           next connection
 *   any --close--> CLOSED
 * </pre>
 *
 * At most one connection attempt runs at a time. It may check several servers at once (see {@link Hedge}), but sets up
 * only the first that responds. A working connection stays in use until its replacement is ready.
 *
 * <p><b>Threading</b>: for the client loop, but for {@link #state()} and {@link #server()}.
 */
public final class GrpcClient {

    private static final Logger log = LoggerFactory.getLogger(GrpcClient.class);

    /** How long a server may take to answer a check. */
    static final Duration CHECK_MAX = Duration.ofSeconds(3);

    /** How long a server may take to answer a set-up. */
    private static final Duration SETUP_MAX = Duration.ofSeconds(5);

    /** The time allowed for a server to process the set-up if it sends no acknowledgement. */
    private static final Duration SETUP_SETTLE = Duration.ofMillis(100);

    /** A connection that ends sooner counts as a failed attempt for backoff. */
    private static final Duration STABLE_AFTER = Duration.ofSeconds(5);

    /** A connection is lost after this many consecutive unanswered health checks. */
    private static final int HEALTH_ATTEMPTS = 3;

    private static final Map<String, Boolean> ABILITIES = Map.of(
            "fuzzyWatch",
            true,
            AwaitSubscribersRequest.ABILITY,
            true,
            ServerPush.NotifyChange.ABILITY,
            true,
            ServerPush.ListWithheld.ABILITY,
            true);

    /** The backoff after an attempt. */
    private record Wait(
            int attempt, long sinceMillis, @Nullable ServerAddress preferred) {}

    private final ClientLoop loop;
    private final GrpcConfig config;
    private final ServerList servers;
    private final ServerList.Walk walk;
    private final ServerChecks checks;
    private final KnownHosts known;
    private final ConnectionListener listener;
    private final ClientCounters counters;

    private volatile State state = State.STARTING;
    private volatile @Nullable GrpcConnection current;

    /** That of the latest connection, even if it has ended. */
    private @Nullable ListSource lastSource;

    private volatile String trouble = "";

    /** The server checks of the current or last attempt. */
    private CompletableFuture<Checked> search = new CompletableFuture<>();

    /** The connection that is being set up. */
    private @Nullable GrpcConnection candidate;

    /** Numbers the attempts, so that callbacks of earlier ones are ignored. */
    private int attempt;

    private boolean attempting;
    private ClientLoop.Timer attemptTimeout = () -> {};

    /** Whether the attempt is one of {@link #tryMove}. */
    private boolean moving;

    private int failures;

    /** How many set-ups have failed since the last connection, up to the number of servers. */
    private int failedSetups;

    private long connectedMillis;
    private @Nullable Wait backoff;
    private int healthMisses;
    private boolean checking;

    public GrpcClient(
            ClientRuntime runtime,
            GrpcConfig config,
            ServerList servers,
            KnownHosts known,
            ConnectionListener listener,
            ClientCounters counters) {
        this.loop = runtime.loop();
        this.config = config;
        this.servers = servers;
        this.walk = servers.walk();
        this.checks = new ServerChecks(runtime, config, new Transport(), counters);
        this.known = known;
        this.listener = listener;
        this.counters = counters;
    }

    /** Thread-safe. */
    public State state() {
        return state;
    }

    /** Returns the connected server, or null. Thread-safe. */
    public @Nullable ServerAddress server() {
        GrpcConnection now = current;
        return now == null ? null : now.server();
    }

    /** Returns why the last connection attempt failed; empty if none failed since the last success. Thread-safe. */
    public String trouble() {
        return trouble;
    }

    /** Says why a call has had no answer. Thread-safe. */
    public String describeOutage() {
        return "no answer from " + servers.all() + (trouble.isEmpty() ? "" : ", last attempt to connect: " + trouble);
    }

    public @Nullable GrpcConnection connection() {
        return current;
    }

    /**
     * Connects, and keeps reconnecting until {@link #close}.
     *
     * @param first a server that is known to respond, or null
     */
    public void start(@Nullable ServerAddress first) {
        loop.assertInLoop();
        if (current == null && !attempting) {
            connect(first);
        }
    }

    /** Connects or switches servers as required by a changed server list. */
    public void serversChanged() {
        GrpcConnection now = current;
        if (now != null && servers.find(now.server().host()) == null) {
            log.info("server no longer in the list: server={}", now.server());
            switchTo(null);
        } else if (now == null && !attempting) {
            connect(null);
        }
    }

    /** Makes one attempt to replace a working connection by one to that server. If it fails, nothing changes. */
    public void tryMove(ServerAddress server) {
        if (current != null && !attempting) {
            moving = true;
            connect(server);
        }
    }

    private void abandonMove() {
        GrpcConnection now = current;
        if (moving && now != null) {
            moving = false;
            attempting = false;
            abandonAttempt();
            walk.moveTo(now.server());
        }
    }

    /** Sends a request. Fails with {@code UNREACHABLE} if there is no connection or no response. */
    public CompletableFuture<Envelope> request(ClientRequest request, Map<String, String> headers) {
        return request(request, headers, config.requestMax());
    }

    /** Sends a request with a custom timeout. */
    public CompletableFuture<Envelope> request(ClientRequest request, Map<String, String> headers, Duration max) {
        GrpcConnection now = current;
        if (now == null) {
            return CompletableFuture.failedFuture(
                    GrpcConnection.unreachable("no server connected (" + state + "), tried: " + servers.all()));
        }
        return now.call(Requests.encode(request, headers, config.clientIp()), max);
    }

    /** Replaces a connection that the server no longer recognizes. */
    public void unregistered(GrpcConnection connection) {
        replace(connection, "the server does not know the connection");
    }

    /** Closes a connection and makes a new one. {@code cause} is for the log. */
    public void replace(GrpcConnection connection, String cause) {
        lost(connection, cause);
    }

    /** Ends the backoff before the next connection attempt, if it has lasted this long. */
    public void retryAfter(Duration waited) {
        Wait now = backoff;
        if (now != null && now.attempt == attempt && loop.nowMillis() - now.sinceMillis >= waited.toMillis()) {
            connect(now.preferred);
        }
    }

    public void close() {
        loop.assertInLoop();
        state = State.CLOSED;
        abandonMove();
        abandonAttempt();
        GrpcConnection now = current;
        if (now != null) {
            current = null;
            now.close();
        }
    }

    private void switchTo(@Nullable ServerAddress preferred) {
        abandonMove();
        if (state == State.CLOSED || attempting) {
            return;
        }
        state = State.SWITCHING;
        if (preferred == null) {
            walk.next();
        }
        connectNext(preferred);
    }

    /** Reconnects at once after a stable connection, otherwise with backoff. */
    private void connectNext(@Nullable ServerAddress preferred) {
        if (loop.nowMillis() - connectedMillis >= STABLE_AFTER.toMillis()) {
            failures = 0;
            connect(preferred);
        } else {
            failures++;
            attempting = true;
            connectLater(preferred);
        }
    }

    private void connect(@Nullable ServerAddress preferred) {
        if (preferred != null) {
            walk.moveTo(preferred);
        }
        ServerAddress server = walk.current();
        if (state == State.CLOSED || server == null) {
            attempting = false;
            return;
        }
        attempting = true;
        search(server, serversAtOnce(), checks::check);
    }

    /** Begins an attempt with the server at the cursor. */
    private void search(
            ServerAddress server, int serversMax, Function<ServerAddress, CompletableFuture<Checked>> check) {
        int number = ++attempt;
        Hedge<ServerAddress, Checked> hedge = new Hedge<>(loop, walk::next, serversMax, check);
        failAfter(loop.timeouts().connection(), server, "no connection");
        search = hedge.start(server);
        Outcome.of(search, (checked, failure) -> {
            if (number != attempt) {
                return;
            }
            if (failure == null) {
                walk.moveTo(checked.connection().server());
                setUp(checked);
            } else {
                failures += hedge.asked() - 1;
                failed(
                        failure instanceof ServerChecks.Failure known ? known.server : server,
                        String.valueOf(failure.getMessage()));
            }
        });
    }

    /** Replaces the timeout of the running attempt. */
    private void failAfter(Duration max, ServerAddress server, String cause) {
        attemptTimeout.cancel();
        attemptTimeout = loop.afterIdle(max, () -> failed(server, cause + " within " + max.toMillis() + " ms"));
    }

    /** Returns how many servers an attempt may check. */
    private int serversAtOnce() {
        if (current != null) {
            // Nobody waits, and a redirect must reach the server that it names.
            return 1;
        }
        // A near server that passes the check but refuses the set-up would otherwise beat a distant one every time.
        return Math.max(1, servers.all().size() - failedSetups);
    }

    /** Opens the stream of the one connection whose server check came first. */
    private void setUp(Checked checked) {
        GrpcConnection connection = checked.connection();
        candidate = connection;
        connection.openStream();
        ConnectionSetupRequest setup = new ConnectionSetupRequest(ClientVersion.TEXT, "", config.labels(), ABILITIES);
        connection.send(Requests.encode(setup, Map.of(), config.clientIp()));
        int number = attempt;
        if (checked.negotiates()) {
            if (connection == candidate) {
                failAfter(SETUP_MAX, connection.server(), "no answer to the set-up");
            }
        } else {
            loop.after(SETUP_SETTLE, () -> {
                if (number == attempt && connection == candidate) {
                    established(connection);
                }
            });
        }
    }

    private void established(GrpcConnection connection) {
        GrpcConnection before = current;
        candidate = null;
        attempting = false;
        moving = false;
        attempt++;
        attemptTimeout.cancel();
        connectedMillis = loop.nowMillis();
        failedSetups = 0;
        healthMisses = 0;
        checking = false;
        if (lastSource != null) {
            connection.source().succeed(lastSource);
        }
        lastSource = connection.source();
        current = connection;
        state = State.CONNECTED;
        trouble = "";
        counters.connected();
        log.info("connected: server={} connection={}", connection.server(), connection.id());
        watch(connection);
        listener.connected(connection);
        if (before != null) {
            before.leave(config.requestMax());
        }
    }

    private void abandonAttempt() {
        attempt++;
        attemptTimeout.cancel();
        search.cancel(false);
        if (candidate != null) {
            candidate.close();
            candidate = null;
        }
    }

    private void failed(ServerAddress server, String cause) {
        Checked refused = candidate == null ? null : search.join();
        if (refused != null && !refused.others().isEmpty()) {
            log.debug("cannot set up, trying the other addresses: server={} cause={}", server, cause);
            abandonAttempt();
            search(server, 1, same -> checks.checkOthers(refused, cause));
            return;
        }
        if (moving) {
            log.debug("cannot move, keeping the connection: server={} cause={}", server, cause);
            abandonMove();
            return;
        }
        if (candidate != null && failedSetups < servers.all().size()) {
            failedSetups++;
        }
        abandonAttempt();
        failures++;
        boolean first = trouble.isEmpty();
        trouble = cause;
        if (first) {
            log.warn("cannot connect, retrying: server={} cause={}", server, cause);
        } else {
            log.debug("cannot connect: server={} attempt={} cause={}", server, failures, cause);
        }
        walk.next();
        connectLater(null);
        if (current == null && failures >= servers.all().size()) {
            listener.unreachable();
        }
    }

    private void connectLater(@Nullable ServerAddress preferred) {
        int number = attempt;
        backoff = new Wait(number, loop.nowMillis(), preferred);
        Duration delay = Backoff.delay(failures, servers.all().size(), loop.random());
        loop.after(delay, () -> {
            if (number == attempt) {
                connect(preferred);
            }
        });
    }

    private void lost(GrpcConnection connection, String cause) {
        if (connection == candidate) {
            failed(connection.server(), cause);
            return;
        }
        if (connection != current) {
            return;
        }
        log.warn("connection lost: server={} connection={} cause={}", connection.server(), connection.id(), cause);
        abandonMove();
        current = null;
        connection.close();
        if (state != State.CLOSED && !attempting) {
            state = State.SWITCHING;
            // Retry the same server first: the usual cause is a network fault or a restart.
            connectNext(null);
        }
    }

    private void watch(GrpcConnection connection) {
        if (connection != current) {
            return;
        }
        long idle = loop.nowMillis() - connection.lastReceivedMillis();
        long left = config.idleMax().toMillis() - idle;
        // Reschedule first, so that a failure below does not stop the timer.
        loop.after(Duration.ofMillis(left > 0 ? left : config.idleMax().toMillis()), () -> watch(connection));
        if (left <= 0) {
            checkHealth(connection);
        }
    }

    private void checkHealth(GrpcConnection connection) {
        if (checking || connection != current) {
            return;
        }
        checking = true;
        Outcome.of(
                connection.call(Requests.encode(new HealthCheckRequest(), Map.of(), config.clientIp()), CHECK_MAX),
                (answer, failure) -> {
                    if (connection != current) {
                        return;
                    }
                    checking = false;
                    if (failure == null) {
                        healthMisses = 0;
                        String refusal = refusal(answer);
                        if (refusal != null) {
                            lost(connection, "health check refused: " + refusal);
                        }
                    } else if (++healthMisses >= HEALTH_ATTEMPTS) {
                        lost(connection, "health check failed: " + failure.getMessage());
                    } else {
                        checkHealth(connection);
                    }
                });
    }

    private static @Nullable String refusal(Envelope answer) {
        try {
            Ack ack = PayloadDecoder.decodeAck(answer);
            return ack.succeeded() ? null : ack.errorCode() + " " + ack.message();
        } catch (MalformedBodyException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Handles transport events. */
    private final class Transport implements GrpcConnection.Listener {

        @Override
        public void received(GrpcConnection connection, Envelope message) {
            if (message.defect() != null) {
                lost(connection, "malformed message: " + message.defect());
                return;
            }
            try {
                ServerPush push = ServerDecoder.push(message, known);
                if (push == null) {
                    log.debug("message of unknown type: type={}", message.type());
                } else {
                    push.accept(new ServerRequests(connection));
                }
            } catch (MalformedBodyException e) {
                log.warn("malformed message: type={} cause={}", message.type(), e.getMessage());
            }
        }

        @Override
        public void ended(GrpcConnection connection, String cause) {
            lost(connection, cause);
        }

        @Override
        public void unanswered(GrpcConnection connection) {
            checkHealth(connection);
        }
    }

    /** Handles requests from the server. */
    private final class ServerRequests implements ServerPush.Handler {

        private final GrpcConnection connection;

        private ServerRequests(GrpcConnection connection) {
            this.connection = connection;
        }

        @Override
        public void setupAck(ServerPush.SetupAck push) {
            connection.abilities(push.abilities());
            if (connection == candidate) {
                established(connection);
            }
        }

        @Override
        public void clientDetection(ServerPush.ClientDetection push) {
            acknowledge("ClientDetectionResponse", push);
        }

        @Override
        public void connectReset(ServerPush.ConnectReset push) {
            acknowledge("ConnectResetResponse", push);
            if (connection == current) {
                ServerAddress named =
                        push.serverIp().isEmpty() ? null : servers.find(push.serverIp(), push.serverPort());
                log.info(
                        "redirected by the server: server={} to={}",
                        connection.server(),
                        named == null ? "any other" : named);
                switchTo(named);
            }
        }

        @Override
        public void notifySubscriber(ServerPush.NotifySubscriber push) {
            if (connection == current) {
                listener.service(connection, push);
            }
            acknowledge("NotifySubscriberResponse", push);
        }

        @Override
        public void notifyChange(ServerPush.NotifyChange push) {
            boolean fits = connection != current || listener.change(connection, push);
            if (fits) {
                acknowledge("NotifySubscriberResponse", push);
            } else {
                log.info(
                        "delta does not apply, requesting the full list: service={} base={}",
                        push.service().name(),
                        push.base());
                Ack refusal = new Ack("NotifySubscriberResponse", Ack.FAILURE, 0, "base", push.requestId());
                connection.send(Requests.ack(refusal));
            }
        }

        @Override
        public void listWithheld(ServerPush.ListWithheld push) {
            if (connection == current) {
                listener.withheld(push);
            }
        }

        @Override
        public void fuzzyWatch(ServerPush.FuzzyWatch push) {
            if (connection == current) {
                listener.fuzzyWatch(connection, push);
            }
            // Servers expect this response type for list pushes too.
            acknowledge("NamingFuzzyWatchChangeNotifyResponse", push);
        }

        @Override
        public void configChange(ServerPush.ConfigChange push) {
            if (connection == current) {
                listener.configChange(push);
            }
            acknowledge("ConfigChangeNotifyResponse", push);
        }

        private void acknowledge(String type, ServerPush push) {
            connection.send(Requests.ack(new Ack(type, Ack.SUCCESS, 0, null, push.requestId())));
        }
    }

    /** Whether the error means that the server does not recognize the connection. */
    public static boolean isUnregistered(Ack ack) {
        return ack.errorCode() == PayloadError.UNREGISTERED.code();
    }
}
