package io.registry.spring;

import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.text.FrameworkKeys;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the application after its web and gRPC servers start, and deregisters it before they stop, so that
 * consumers never call a closed port. With {@code follow-readiness}, it is registered only while it is also ready.
 * Once it has been ready, it registers as sick whenever a {@link ReadinessWatch} says so.
 *
 * <p>It uses the default {@link SmartLifecycle} phase: last to start, first to stop.
 *
 * <p><b>Threading</b>: any thread. Starts, stops and changes of status or readiness run one at a time.
 */
public final class Registration
        implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

    private static final Logger log = LoggerFactory.getLogger(Registration.class);

    /** An application that is listed for this long before it is ready gets a warning. */
    private static final Duration NOTICEABLY_EARLY = Duration.ofSeconds(1);

    private final NamingService naming;
    private final RegistrationProperties settings;
    private final ReadinessProperties readinessSettings;
    private final Supplier<ReadinessLooks.@Nullable Group> readinessGroup;
    private final WebServers webServers;
    private final Consumer<Map<String, String>> customizer;
    private final String service;
    private final String group;
    private final String servers;
    private final ReentrantLock lock = new ReentrantLock();

    /** Where the application's gRPC server listens, once it has started. */
    private volatile @Nullable InetSocketAddress grpc;

    /** Set from a start to the next stop. */
    private volatile @Nullable Instance own;

    /** When the instance was first registered after the last start; null before that. */
    private @Nullable Long joinedNanos;

    private volatile ReadinessState readiness = ReadinessState.REFUSING_TRAFFIC;
    private boolean wasReady;

    /** Runs from when the application is started and has been ready, to the next stop. */
    private @Nullable ReadinessWatch watch;

    /** What the registration says is failing, or null. */
    private @Nullable String sickness;

    /** Whether a server has ever been seen to accept the registration. */
    private volatile boolean accepted;

    /** Why the first registration went into the background; null before it, and empty if it did not. */
    private volatile @Nullable String firstFailure;

    /**
     * Creates the registration.
     *
     * @param customizer edits the metadata at each start
     * @param servers the configured registry addresses, used until a server is connected
     */
    Registration(
            NamingService naming,
            RegistrationProperties settings,
            ReadinessProperties readinessSettings,
            Supplier<ReadinessLooks.@Nullable Group> readinessGroup,
            WebServers webServers,
            Consumer<Map<String, String>> customizer,
            String service,
            String group,
            String servers) {
        this.naming = naming;
        this.settings = settings;
        this.readinessSettings = readinessSettings;
        this.readinessGroup = readinessGroup;
        this.webServers = webServers;
        this.customizer = customizer;
        this.service = service;
        this.group = group;
        this.servers = servers;
    }

    String service() {
        return service;
    }

    /** Returns the instance that is registered, or that waits for the registry or for readiness; else null. */
    public @Nullable Instance instance() {
        return own;
    }

    /** Returns whether the application is kept out of the registry because it is not ready. */
    boolean awaitsReadiness() {
        return readinessSettings.followReadiness() && readiness != ReadinessState.ACCEPTING_TRAFFIC;
    }

    /** Returns why the application has never been registered, or null if it has. Does not block. */
    @Nullable
    String whyNeverRegistered(ClientStatus status) {
        String failure = firstFailure;
        if (failure != null && status.registrations() > 0 && status.registered() == status.registrations()) {
            accepted = true;
        }
        if (accepted) {
            return null;
        }
        if (own == null) {
            return "the application has not started, or has no web or gRPC server and no registry.registration.port";
        }
        if (failure == null) {
            return "the application is not ready, and registry.registration.follow-readiness is set";
        }
        return status.refused().isEmpty()
                ? failure
                : String.join("; ", new TreeSet<>(status.refused().values()));
    }

    void grpcListensOn(InetSocketAddress socket) {
        grpc = socket;
    }

    @Override
    public void start() {
        exclusively(() -> {
            if (own == null) {
                begin();
            }
        });
    }

    private void begin() {
        int port = port();
        if (port <= 0) {
            if (webServers.areExternal()) {
                log.warn(
                        "not registered: the port of the servlet container is unknown; set registry.registration.port");
            } else {
                log.info("not registered: there is no web or gRPC server, and registry.registration.port is not set");
            }
            return;
        }
        if (service.isBlank()) {
            throw new IllegalStateException(
                    "the application cannot be registered: set spring.application.name or registry.registration.service");
        }
        refusePlaceholders();
        Map<String, String> metadata = webServers.describe(settings.metadata());
        String ip = settings.ip().isBlank() ? ownAddress(port) : settings.ip();
        describeGrpc(metadata, ip, port);
        customizer.accept(metadata);
        Instance instance = Instance.builder(ip, port)
                .cluster(settings.cluster())
                .weight(settings.weight())
                .metadata(metadata)
                .build();
        if (awaitsReadiness()) {
            log.info("waiting for readiness: service={} group={} address={}", service, group, instance.address());
        } else {
            join(instance);
        }
        own = instance;
        watchIfDue();
    }

    /** Returns a non-positive number if there is nothing to register. */
    private int port() {
        InetSocketAddress socket = grpc;
        if (settings.port() > 0) {
            return settings.port();
        }
        return socket == null || webServers.port() > 0 || webServers.areExternal()
                ? webServers.port()
                : socket.getPort();
    }

    /** Existing entries take precedence. A port of neither server is a mapped one, so the gRPC port may be mapped too. */
    private void describeGrpc(Map<String, String> metadata, String ip, int port) {
        InetSocketAddress socket = grpc;
        if (socket == null || (port != socket.getPort() && port != webServers.port() && !webServers.areExternal())) {
            return;
        }
        String published = metadata.computeIfAbsent(
                FrameworkKeys.GRPC_PORT,
                key -> metadata.getOrDefault(FrameworkKeys.GRPC_SPRING_PORT, Integer.toString(socket.getPort())));
        metadata.putIfAbsent(FrameworkKeys.GRPC_SPRING_PORT, published);
        if (port == socket.getPort()) {
            metadata.putIfAbsent(FrameworkKeys.GRPC_ONLY, "true");
        } else if (settings.ip().isBlank()
                && !socket.getAddress().isAnyLocalAddress()
                && !OwnAddress.text(socket.getAddress()).equals(ip)) {
            log.warn(
                    "consumers cannot reach the gRPC server at the registered address; bind both servers to the same one:"
                            + " registered={} grpc={}",
                    ip,
                    OwnAddress.text(socket.getAddress()));
        }
    }

    private void watchIfDue() {
        if (readinessSettings.reportHealth() && wasReady && own != null && watch == null) {
            watch = new ReadinessWatch(new Watched(), readinessGroup);
            watch.start();
        }
    }

    private final class Watched implements ReadinessWatch.Application {

        @Override
        public boolean refusesTraffic() {
            return readiness != ReadinessState.ACCEPTING_TRAFFIC;
        }

        @Override
        public boolean isWithdrawn() {
            return awaitsReadiness();
        }

        @Override
        public void report(ReadinessWatch from, @Nullable String failing) {
            exclusively(() -> {
                Instance instance = own;
                if (!from.equals(watch) || instance == null || (failing == null && sickness == null)) {
                    return;
                }
                Instance before = awaitsReadiness() ? null : registered(instance);
                Instance edited = before == null ? null : withoutSickness(before);
                if (failing == null) {
                    log.info("ready again, listed as healthy: service={}", service);
                } else if (!failing.equals(sickness)) {
                    log.warn("not ready, listed as unhealthy: service={} failing={}", service, failing);
                }
                sickness = failing;
                if (edited != null && !withSickness(edited).equals(before)) {
                    registerInBackground(edited);
                }
            });
        }
    }

    /** The application may have registered its instance again through the client, or have deregistered it. */
    private @Nullable Instance registered(Instance instance) {
        // A client that does not know returns this.
        Instance last = withSickness(instance);
        try {
            return naming.getRegisteredInstance(service, group, last);
        } catch (RegistryException e) {
            // The client is closed or stalled, which the change that follows reports.
            return last;
        }
    }

    private Instance withEdits(Instance instance) {
        return withoutSickness(Objects.requireNonNullElse(registered(instance), instance));
    }

    /** After a timeout, the client retries even a rejected registration, and reports it in its status. */
    private void registerInBackground(Instance instance) {
        Stages.logRejection(
                "registration",
                service,
                AsyncCalls.register(naming, service, group, withSickness(instance), Duration.ZERO));
    }

    /** Leaves a sickness alone that the application has put into its metadata. */
    private Instance withSickness(Instance instance) {
        return sickness == null || instance.metadata().containsKey(PreservedMetadata.UNHEALTHY)
                ? instance
                : instance.withSickness(sickness);
    }

    private Instance withoutSickness(Instance instance) {
        return instance.equals(instance.withSickness(sickness)) ? instance.withSickness(null) : instance;
    }

    private void refusePlaceholders() {
        Unresolved.refuse(
                settings.service().isBlank() ? "spring.application.name" : "registry.registration.service", service);
        Unresolved.refuse("registry.registration.group", settings.group());
        Unresolved.refuse("registry.registration.cluster", settings.cluster());
        Unresolved.refuse("registry.registration.ip", settings.ip());
    }

    private void join(Instance instance) {
        try {
            register(instance);
            accepted = true;
            firstFailure = "";
            log.info("registered: service={} group={} address={}", service, group, instance.address());
        } catch (RegistryException e) {
            if (!e.isRetryable()) {
                throw e;
            }
            firstFailure = String.valueOf(e.getMessage());
            log.warn(
                    "not registered yet, retrying in the background: service={} group={} address={} cause={}",
                    service,
                    group,
                    instance.address(),
                    e.getMessage());
        }
        joinedNanos = System.nanoTime();
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        exclusively(() -> {
            boolean waited = awaitsReadiness();
            readiness = event.getState();
            if (readiness == ReadinessState.ACCEPTING_TRAFFIC && !wasReady) {
                wasReady = true;
                warnIfListedEarly();
            }
            Instance instance = own;
            if (instance != null && waited != awaitsReadiness()) {
                follow(instance);
            }
            watchIfDue();
        });
    }

    /** Events on an application's own executor could overtake each other. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Only the first registration waits for the registry, so that its rejection fails the start. */
    private void follow(Instance instance) {
        if (awaitsReadiness()) {
            log.info("not ready, deregistering: service={}", service);
            own = withEdits(instance);
            Stages.logRejection("deregistration", service, AsyncCalls.deregister(naming, service, group, instance));
        } else if (joinedNanos == null) {
            join(instance);
        } else {
            log.info("ready again, registering: service={}", service);
            registerInBackground(instance);
        }
    }

    private void warnIfListedEarly() {
        Duration early = Duration.ofNanos(joinedNanos == null ? 0 : System.nanoTime() - joinedNanos);
        if (early.compareTo(NOTICEABLY_EARLY) >= 0) {
            log.warn(
                    "{} was registered {} ms before it was ready; to get no calls until then, set"
                            + " registry.registration.follow-readiness=true",
                    service,
                    early.toMillis());
        }
    }

    /** Waits for the response, but only briefly if no server is connected. */
    private void register(Instance instance) {
        try {
            Stages.await(AsyncCalls.register(naming, service, group, instance, Connection.WAIT_MAX));
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.UNREACHABLE) {
                throw e;
            }
            // The client now keeps the registration whatever the response is. Repeating it tells the response.
            CompletionStage<Void> response = AsyncCalls.register(naming, service, group, instance);
            if (Connection.server(naming).isEmpty()) {
                Stages.logRejection("registration", service, response);
                throw e;
            }
            awaitOrWithdraw(response, instance);
        }
    }

    private void awaitOrWithdraw(CompletionStage<Void> response, Instance instance) {
        try {
            Stages.await(response);
        } catch (RegistryException e) {
            if (!e.isRetryable()) {
                // The start fails, but an application's own client may outlive it.
                Stages.logRejection("deregistration", service, AsyncCalls.deregister(naming, service, group, instance));
            }
            throw e;
        }
    }

    /** A server's address says nothing about another port. */
    private String ownAddress(int port) {
        InetSocketAddress socket = grpc;
        InetAddress ofGrpc = socket != null && port == socket.getPort() ? socket.getAddress() : null;
        String connected = Connection.server(naming);
        return OwnAddress.choose(
                port == webServers.port() ? webServers.address() : ofGrpc, connected.isEmpty() ? servers : connected);
    }

    /** Shows the instance to consumers or hides it, until the next start. In an outage it takes effect later. */
    void setEnabled(boolean enabled) {
        exclusively(() -> {
            Instance instance = own;
            if (instance == null) {
                throw new IllegalStateException("the application is not registered");
            }
            Instance before = withEdits(instance);
            Instance after = before.with(before.weight(), enabled, before.metadata());
            if (!awaitsReadiness()) {
                Stages.awaitUnlessRetried(
                        "status change", AsyncCalls.register(naming, service, group, withSickness(after)));
            }
            own = after;
        });
    }

    @Override
    public void stop() {
        exclusively(this::leave);
    }

    private void leave() {
        Instance leaving = own;
        own = null;
        if (watch != null) {
            watch.stop();
            watch = null;
            sickness = null;
        }
        if (leaving == null || joinedNanos == null) {
            return;
        }
        joinedNanos = null;
        // Even if it is no longer ready: Spring Boot ends the readiness only a moment before the stop.
        try {
            Departure departure = naming.deregisterAndAwait(service, group, leaving, settings.leaveTimeout());
            if (departure.certain() && !departure.complete()) {
                log.warn(
                        "not all consumers acknowledged the deregistration: missing={} of={} {}",
                        departure.missingCount(),
                        departure.subscribers(),
                        departure.missing());
            }
        } catch (RegistryException e) {
            log.warn("deregistration failed, relying on the disconnect: cause={}", e.getMessage());
        }
        linger();
    }

    /** A consumer may poll, or may have selected this instance just before it received the deregistration. */
    private void linger() {
        try {
            Thread.sleep(settings.linger().toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void exclusively(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isRunning() {
        return own != null;
    }
}
