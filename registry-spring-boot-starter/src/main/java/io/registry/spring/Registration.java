package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import io.registry.client.LocalAddress;
import io.registry.client.redo.Failures;
import io.registry.client.runtime.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the application after its web server starts, and deregisters it before the web server stops, so that
 * consumers never call a closed port.
 *
 * <p>It uses the default {@link SmartLifecycle} phase: last to start, first to stop.
 *
 * <p><b>Threading</b>: Spring starts and stops it on one thread at a time.
 */
public final class Registration implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(Registration.class);

    /** How long a start waits for a connection. */
    private static final Duration CONNECT_MAX = Duration.ofMillis(800);

    private final NamingService naming;
    private final RegistrationProperties settings;
    private final WebServers webServers;
    private final String service;
    private final String group;
    private final String servers;
    private volatile @Nullable Instance registered;

    /**
     * Creates the registration.
     *
     * @param servers the configured registry addresses, used until a server is connected
     */
    Registration(
            NamingService naming,
            RegistrationProperties settings,
            WebServers webServers,
            String service,
            String group,
            String servers) {
        this.naming = naming;
        this.settings = settings;
        this.webServers = webServers;
        this.service = service;
        this.group = group;
        this.servers = servers;
    }

    String service() {
        return service;
    }

    /** Returns the registered instance, or null. */
    public @Nullable Instance instance() {
        return registered;
    }

    @Override
    public void start() {
        int port = settings.port() > 0 ? settings.port() : webServers.port();
        if (port <= 0) {
            log.info("not registered: there is no web server, and registry.registration.port is not set");
            return;
        }
        if (service.isBlank()) {
            throw new IllegalStateException(
                    "the application cannot be registered: set spring.application.name or registry.registration.service");
        }
        Instance instance = Instance.builder(settings.ip().isBlank() ? ownAddress() : settings.ip(), port)
                .cluster(settings.cluster())
                .weight(settings.weight())
                .metadata(webServers.describe(settings.metadata()))
                .build();
        register(instance);
    }

    /** An unreachable or overloaded registry must not fail the application's start or delay it for long. */
    private void register(Instance instance) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(
                () -> naming.registerInstance(service, group, instance), Registration::startApart);
        registered = instance;
        try {
            await(done);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RegistryException failure && !Failures.isRefusal(failure)) {
                log.warn("registration failed, retrying in the background: cause={}", failure.getMessage());
                return;
            }
            registered = null;
            throw e.getCause() instanceof RuntimeException refusal ? refusal : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            log.warn("not registered yet, and will be when a server is reached: servers={}", servers);
            Outcome.of(done, (nothing, failure) -> {
                if (Failures.isRefusal(failure)) {
                    registered = null;
                    log.error("not registered: the registry refuses it", failure);
                }
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void startApart(Runnable task) {
        Thread thread = new Thread(task, "registry-registration");
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits for the response, but only briefly if no server is connected. */
    private void await(CompletableFuture<Void> done) throws ExecutionException, TimeoutException, InterruptedException {
        try {
            done.get(CONNECT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            if (naming.status().server().isEmpty()) {
                throw e;
            }
            done.get();
        }
    }

    private String ownAddress() {
        String inUse = naming.status().server();
        String towards = inUse.isEmpty() ? servers : inUse;
        String found = LocalAddress.towards(towards);
        if (found == null) {
            throw new IllegalStateException(
                    "registry.registration.ip: nothing (expected: the address at which others reach"
                            + " this application; this machine has only that of its loopback, and the registry is at "
                            + towards
                            + ")");
        }
        return found;
    }

    @Override
    public void stop() {
        Instance leaving = registered;
        registered = null;
        if (leaving == null) {
            return;
        }
        try {
            Departure departure = naming.deregisterAndAwait(service, group, leaving, settings.leaveTimeout());
            if (departure.certain() && !departure.complete()) {
                log.warn(
                        "not all consumers acknowledged the deregistration: missing={} of={} {}",
                        departure.missingCount(),
                        departure.subscribers(),
                        departure.missing());
            }
            if (departure.subscribers() > 0) {
                linger();
            }
        } catch (RegistryException e) {
            log.warn("deregistration failed, relying on the disconnect: cause={}", e.getMessage());
        }
    }

    /** A consumer may have selected this instance just before it received the deregistration. */
    private void linger() {
        try {
            Thread.sleep(settings.linger().toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return registered != null;
    }
}
