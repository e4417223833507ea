package io.registry.client;

import io.registry.api.ClientFigures;
import io.registry.api.ClientStatus;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.client.access.TokenSource;
import io.registry.client.cache.AskedLists;
import io.registry.client.cache.ConfigFiles;
import io.registry.client.cache.DiskCache;
import io.registry.client.cache.Failover;
import io.registry.client.cache.ServiceCache;
import io.registry.client.cache.ServiceView;
import io.registry.client.cache.SnapshotFiles;
import io.registry.client.cache.StreamViews;
import io.registry.client.config.ConfigEntries;
import io.registry.client.config.ConfigWrites;
import io.registry.client.grpc.ConnectionListener;
import io.registry.client.grpc.GrpcClient;
import io.registry.client.grpc.GrpcConfig;
import io.registry.client.grpc.GrpcConnection;
import io.registry.client.http.EndpointList;
import io.registry.client.http.HttpCaller;
import io.registry.client.listen.ChangeNotifier;
import io.registry.client.listen.FuzzyWatches;
import io.registry.client.listen.ListenerThreads;
import io.registry.client.outlier.AvoidanceReports;
import io.registry.client.outlier.AvoidedProviders;
import io.registry.client.proxy.NamingClientProxy;
import io.registry.client.proxy.NamingClientProxyDelegate;
import io.registry.client.proxy.NamingGrpcClientProxy;
import io.registry.client.proxy.NamingHttpClientProxy;
import io.registry.client.redo.AvoidanceEntry;
import io.registry.client.redo.Failures;
import io.registry.client.redo.RedoService;
import io.registry.client.redo.SingleRequests;
import io.registry.client.runtime.ClientCounters;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.Outage;
import io.registry.client.runtime.Outcome;
import io.registry.client.runtime.Startup;
import io.registry.client.server.ServerAddress;
import io.registry.client.server.ServerList;
import io.registry.client.tls.TlsContexts;
import io.registry.proto.envelope.ClientMessageLimit;
import io.registry.proto.payload.ConnectionSetupRequest;
import io.registry.proto.payload.HealthCheckRequest;
import io.registry.proto.payload.ServerPush;
import io.registry.proto.payload.WireService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires the SDK's components. Services with equal options share one core.
 *
 * <p><b>Threading</b>: created and started on any thread. Everything else runs on the client loop unless a component
 * documents otherwise.
 */
final class ClientCore {

    private static final Logger log = LoggerFactory.getLogger(ClientCore.class);

    /** How often the cache files are marked as current, and configuration entries are compared. */
    private static final Duration CONFIRM = Duration.ofMinutes(1);

    /** The number of health checks spread over a new connection's probation. */
    private static final int PROBATION_CHECKS = 3;

    /** The prefix of an application's labels among those of the connection. */
    private static final String APPLICATION_LABEL = "app_";

    private static final Duration IDLE_MAX = Duration.ofSeconds(5);
    private static final Duration CLOSE_MAX = Duration.ofMillis(200);

    private final ClientCounters counters = new ClientCounters();
    private final ClientRuntime runtime;
    private final ClientLoop loop;
    private final Startup startup;
    private final ClientOptions options;
    private final ServerList servers;
    private final ServiceCache cache;
    private final AvoidanceReports reports;
    private final AvoidedProviders avoided;
    private final StreamViews streamViews = new StreamViews();
    private final DiskCache disk;
    private final Failover failover;
    private final ChangeNotifier notifier;
    private final HttpCaller http;
    private final TokenSource tokens;
    private final GrpcClient grpc;
    private final RedoService redo;
    private final SingleRequests requests;
    private final ConfigEntries configs;
    private final ConfigWrites configWrites;
    private final SnapshotFiles snapshots;
    private final FuzzyWatches watches;
    private final NamingGrpcClientProxy grpcProxy;
    private final NamingHttpClientProxy httpProxy;
    private final NamingClientProxy proxy;
    private final @Nullable EndpointList endpoint;
    private final Map<ServiceKey, Set<Object>> followers = new LinkedHashMap<>();
    private final Outage outage = new Outage(() -> counters.figures(0).answered());
    private boolean closed;

    ClientCore(ClientRuntime runtime, ClientOptions options) {
        this.runtime = runtime;
        this.loop = runtime.loop();
        this.startup = new Startup(loop);
        this.options = options;
        this.servers = new ServerList(options.servers(), loop.random());
        this.reports = new AvoidanceReports(loop, this::report);
        this.avoided = new AvoidedProviders(loop::nowNanos, loop::random, reports);
        this.cache = new ServiceCache(options.namespace(), options.pushEmptyProtection(), this::changed);
        Path directory = options.cacheDirectory().resolve(options.namespace());
        this.disk = new DiskCache(runtime, directory, options.endpoint(), options.servers());
        this.failover = new Failover(runtime, directory.resolve("failover"), options.namespace());
        ListenerThreads listeners = new ListenerThreads(
                runtime.listeners(),
                runtime.callbacks(),
                loop::after,
                loop.timeouts().executor());
        this.notifier = new ChangeNotifier(listeners);
        TlsContexts tls = options.tls() == null ? null : new TlsContexts(options.tls());
        this.http = new HttpCaller(
                runtime,
                servers,
                options.contextPath(),
                options.requestTimeout(),
                options.singleServerAttempts(),
                counters,
                tls);
        this.tokens = new TokenSource(
                loop, http, options.contextPath(), options.username(), options.password(), options.appName());
        this.grpc = new GrpcClient(runtime, config(options, tls), servers, cache, new Connections(), counters);
        this.redo = new RedoService(loop, grpc, tokens, options.redoInterval(), counters);
        this.requests = new SingleRequests(grpc, tokens);
        ConfigFiles copies = configFiles(directory.resolve("config"));
        ConfigFiles good = configFiles(directory.resolve("config-good"));
        this.snapshots = new SnapshotFiles(runtime, good.directory(), options.namespace(), options.appName());
        this.configs = new ConfigEntries(loop, grpc, redo, startup, outage, copies, good, listeners.unshared());
        this.configWrites = new ConfigWrites(requests, configs);
        this.watches = new FuzzyWatches(loop, redo, options.namespace(), listeners);
        AskedLists queryCache = new AskedLists(loop, options.namespace());
        this.grpcProxy =
                new NamingGrpcClientProxy(loop, grpc, redo, requests, tokens, cache, queryCache, options.namespace());
        this.httpProxy = new NamingHttpClientProxy(
                loop,
                http,
                tokens,
                cache,
                queryCache,
                options.contextPath(),
                options.namespace(),
                options.labels().zone(),
                counters);
        this.proxy = overGrpc() ? new NamingClientProxyDelegate(grpcProxy, httpProxy) : httpProxy;
        this.endpoint = options.endpoint().isEmpty()
                ? null
                : new EndpointList(runtime, options.endpoint(), servers, this::serversChanged, startup::end, tls);
    }

    private ConfigFiles configFiles(Path parent) {
        return new ConfigFiles(
                runtime,
                parent,
                options.endpoint(),
                options.servers(),
                options.labels().audience());
    }

    private static GrpcConfig config(ClientOptions options, @Nullable TlsContexts tls) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put(ConnectionSetupRequest.LABEL_SOURCE, "sdk");
        labels.put(ConnectionSetupRequest.LABEL_MODULE, ConnectionSetupRequest.MODULE_NAMING);
        labels.put(ConnectionSetupRequest.LABEL_APP, options.appName());
        labels.put("tls.enable", Boolean.toString(tls != null));
        labels.put(ClientMessageLimit.LABEL, Integer.toString(options.maxMessageBytes()));
        options.labels().values().forEach((name, value) -> labels.put(APPLICATION_LABEL + name, value));
        return new GrpcConfig(
                options.grpcPortOffset(),
                options.maxMessageBytes(),
                options.requestTimeout(),
                IDLE_MAX,
                options.clientIp(),
                tls,
                "turn it on in the client with registry.tls-trust, in Spring Boot registry.client.tls.trust",
                labels);
    }

    boolean overGrpc() {
        return options.transport() == Transport.GRPC;
    }

    ClientLoop loop() {
        return loop;
    }

    /** Returns an executor on which application code may block. */
    Executor callbacks() {
        return runtime.callbacks();
    }

    Startup startup() {
        return startup;
    }

    Outage outage() {
        return outage;
    }

    AvoidedProviders avoided() {
        return avoided;
    }

    ServiceCache cache() {
        return cache;
    }

    Failover failover() {
        return failover;
    }

    ChangeNotifier notifier() {
        return notifier;
    }

    FuzzyWatches watches() {
        return watches;
    }

    ConfigEntries configs() {
        return configs;
    }

    SnapshotFiles snapshots() {
        return snapshots;
    }

    ConfigWrites configWrites() {
        return configWrites;
    }

    NamingClientProxy proxy() {
        return proxy;
    }

    TokenSource tokens() {
        return tokens;
    }

    /** Returns the timeout of a whole call, including retries. */
    Duration callMax() {
        int attempts = Math.max(options.singleServerAttempts(), servers.all().size());
        Duration single = options.requestTimeout().plusMillis(500);
        return overGrpc() ? single : single.plusSeconds(1).multipliedBy(attempts);
    }

    /** Returns the failure of a call that has timed out. Thread-safe. */
    RegistryException timeout(Duration max) {
        String cause = grpc.trouble();
        return Failures.unreachable("no server has answered within " + max.toMillis() + " ms, servers: " + servers.all()
                + (cause.isEmpty() ? "" : ", last attempt to connect: " + cause));
    }

    /** Loads the disk cache if configured, and starts connecting. */
    void start() {
        if (options.loadCacheAtStart()) {
            disk.load().forEach(cache::restore);
        }
        loop.execute(() -> {
            tokens.onLogin(this::permissionsChanged, this::loginFailed);
            if (endpoint != null) {
                endpoint.start();
            }
            failover.start();
            loop.after(CONFIRM, this::confirm);
            // Log in first, so that the first requests carry a token.
            Outcome.of(tokens.start(), (nothing, failure) -> {
                if (overGrpc() && !closed) {
                    redo.start();
                    grpc.start(http.responding());
                } else {
                    startup.end();
                }
            });
        });
    }

    /** Stops all components and waits briefly. The caller has already deregistered. */
    void close() {
        CompletableFuture<Void> done = loop.call(() -> {
            closed = true;
            if (endpoint != null) {
                endpoint.close();
            }
            failover.close();
            tokens.close();
            redo.close();
            httpProxy.close();
            disk.flush();
            grpc.close();
            return CompletableFuture.completedFuture(null);
        });
        try {
            loop.await(done, CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.warn("client close timed out, continuing in the background", e);
        }
    }

    /** Subscribes to a service for an owner. */
    CompletableFuture<Void> follow(Object owner, ServiceKey service) {
        followers.computeIfAbsent(service, key -> new LinkedHashSet<>()).add(owner);
        return proxy.subscribe(service);
    }

    /** Removes an owner's subscription. The last owner to leave unsubscribes from the server. */
    void unfollow(Object owner, ServiceKey service) {
        Set<Object> of = followers.get(service);
        if (of == null || !of.remove(owner) || !of.isEmpty()) {
            return;
        }
        followers.remove(service);
        cache.remove(service);
        streamViews.forget(service.group(), service.name());
        Outcome.ignore(proxy.unsubscribe(service));
    }

    void unfollowAll(Object owner) {
        List.copyOf(followers.keySet()).forEach(service -> unfollow(owner, service));
    }

    /** Returns an owner's status. Thread-safe. */
    ClientStatus status(Object owner) {
        NamingClientProxy.Standing standing = proxy.standing(owner);
        ServerAddress server = grpc.server();
        ClientStatus.State state = grpc.state();
        if (!overGrpc()) {
            boolean answered = standing.registered() == standing.registrations()
                    && standing.subscribed() == standing.subscriptions();
            state = answered ? ClientStatus.State.CONNECTED : ClientStatus.State.SWITCHING;
        }
        return new ClientStatus(
                state,
                server == null ? "" : server.toString(),
                standing.registrations(),
                standing.registered(),
                standing.subscriptions(),
                standing.subscribed(),
                standing.refused());
    }

    /** Thread-safe. */
    String connectionFailure() {
        return overGrpc() && grpc.server() == null ? grpc.describeOutage() : "";
    }

    /** Returns the counters. Thread-safe. */
    ClientFigures figures() {
        return counters.figures(cache.views().size());
    }

    /**
     * Ends a connection's probation after it has answered health checks for long enough. Time alone is not sufficient.
     */
    private void scheduleProbationCheck(GrpcConnection connection) {
        loop.after(loop.timeouts().newcomer().dividedBy(PROBATION_CHECKS), () -> {
            if (grpc.connection() == connection) {
                Outcome.of(grpc.request(new HealthCheckRequest(), Map.of()), (answer, failure) -> {
                    if (connection.source().isNew()) {
                        scheduleProbationCheck(connection);
                    } else if (grpc.connection() == connection) {
                        cache.applyDeferredRemovals(connection.source());
                        watches.applyDeferredRemovals(connection.source());
                    }
                });
            }
        });
    }

    private void permissionsChanged() {
        redo.permissionsChanged();
        requests.resume();
        httpProxy.permissionsChanged();
    }

    private void loginFailed() {
        redo.resume();
        requests.resume();
    }

    private void changed(ServiceView view) {
        notifier.changed(view.info().service(), view.instances());
        disk.save(view);
        reports.listed(view.info().service(), view.instances());
    }

    private void report(ServiceKey service, List<Avoided> avoidedNow) {
        AvoidanceEntry.put(redo, service, avoidedNow);
    }

    private void confirm() {
        if (closed) {
            return;
        }
        loop.after(CONFIRM, this::confirm);
        if (status(this).state() == ClientStatus.State.CONNECTED) {
            disk.confirm(cache.views());
        }
        configs.tidy();
        snapshots.retry();
    }

    private void serversChanged() {
        if (overGrpc()) {
            grpc.serversChanged();
        }
    }

    /** Handles connection events and pushes. */
    private final class Connections implements ConnectionListener {

        @Override
        public void connected(GrpcConnection connection) {
            startup.end();
            streamViews.begin();
            connection.source().onStart(() -> scheduleProbationCheck(connection));
            configs.connected();
            redo.connected();
            requests.resume();
        }

        @Override
        public void unreachable() {
            startup.end();
            outage.begin();
        }

        @Override
        public void service(GrpcConnection connection, ServerPush.NotifySubscriber push) {
            counters.pushed();
            WireService service = push.service();
            if (service != null && follows(service)) {
                streamViews.store(service, push.revision());
                applyPush(connection, service, push.emptyOnPurpose());
            }
        }

        @Override
        public boolean change(GrpcConnection connection, ServerPush.NotifyChange push) {
            counters.pushed();
            if (!follows(push.service())) {
                return true;
            }
            WireService service = streamViews.changed(push);
            if (service == null) {
                return false;
            }
            applyPush(connection, service, false);
            return true;
        }

        private void applyPush(GrpcConnection connection, WireService service, boolean emptyOnPurpose) {
            ServiceKey key = new ServiceKey(options.namespace(), service.group(), service.name());
            if (!cache.applyUpdate(connection.source(), service, emptyOnPurpose)) {
                grpcProxy.verify(connection, key);
            }
            grpcProxy.pushed(key);
        }

        @Override
        public void withheld(ServerPush.ListWithheld push) {
            grpcProxy.withheld(new ServiceKey(options.namespace(), push.group(), push.service()), push.message());
        }

        @Override
        public void configChange(ServerPush.ConfigChange push) {
            counters.pushed();
            configs.pushed(push.entry());
        }

        private boolean follows(WireService service) {
            return followers.containsKey(new ServiceKey(options.namespace(), service.group(), service.name()));
        }

        @Override
        public void fuzzyWatch(GrpcConnection connection, ServerPush.FuzzyWatch push) {
            watches.received(connection.source(), push);
        }
    }
}
