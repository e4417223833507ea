package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.api.listen.FuzzyWatchEvent;
import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.listen.ServiceChange;
import io.registry.api.listen.ServiceListener;
import io.registry.spring.internal.Timers;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes a {@link HeartbeatEvent} when a service that the application looked up changes, or when the set of services
 * changes after the application listed it.
 *
 * <p><b>Threading</b>: any thread; never blocks. Changes and events have their own thread: the application's
 * listeners may block the client's shared one, and those of the events query the registry.
 */
final class Heartbeat implements SmartLifecycle, DisposableBean {

    private static final Logger log = LoggerFactory.getLogger(Heartbeat.class);

    /** The batching window. Changes arrive in bursts, for example after a server restart. */
    private static final Duration GATHER = Duration.ofMillis(200);

    /** The event interval if fuzzy watches are unavailable, and the pause after a rejected subscription. */
    private static final Duration FALLBACK_INTERVAL = Duration.ofSeconds(10);

    private final NamingService naming;
    private final String group;
    private final ApplicationEventPublisher events;
    private final Set<String> followed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean watching = new AtomicBoolean();
    private final AtomicBoolean due = new AtomicBoolean();
    private final AtomicLong changes = new AtomicLong();
    private final Listener listener = new Listener();
    private final ScheduledExecutorService thread = Timers.named("registry-heartbeat");
    private volatile boolean running;

    Heartbeat(NamingService naming, String group, ApplicationEventPublisher events) {
        this.naming = naming;
        this.group = group;
        this.events = events;
    }

    private final class Listener implements ServiceListener, FuzzyWatcher {

        @Override
        public void onChange(ServiceChange change) {
            changed();
        }

        @Override
        public void onEvent(FuzzyWatchEvent event) {
            changed();
        }

        @Override
        public Executor executor() {
            return thread;
        }
    }

    /** Starts publishing events for a service's instances. */
    @SuppressWarnings("FutureReturnValueIgnored") // it never fails
    void follow(String service) {
        // Every lookup comes here, and add() alone would take a lock.
        if (followed.contains(service) || !followed.add(service)) {
            return;
        }
        Stages.onCompletion(AsyncCalls.subscribe(naming, service, group, listener), (done, failure) -> {
            if (Stages.isRejection(failure) && !Stages.isClosed(failure)) {
                log.warn(
                        "no HeartbeatEvent until a later lookup subscribes: service={} cause={}",
                        service,
                        String.valueOf(failure));
                thread.schedule(() -> followed.remove(service), FALLBACK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Starts publishing events for the set of services. */
    @SuppressWarnings("FutureReturnValueIgnored") // it never fails
    void followAll() {
        if (!watching.compareAndSet(false, true)) {
            return;
        }
        // Composed, because fuzzyWatch may also throw.
        CompletableFuture<?> watch = CompletableFuture.completedFuture(group)
                .thenCompose(pattern -> naming.fuzzyWatch("*", pattern, listener));
        Stages.onCompletion(watch, (services, failure) -> {
            if (failure != null) {
                log.debug("cannot watch the services, publishing HeartbeatEvent at intervals", failure);
                thread.scheduleWithFixedDelay(
                        this::changed,
                        FALLBACK_INTERVAL.toMillis(),
                        FALLBACK_INTERVAL.toMillis(),
                        TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Publishes an event soon. */
    void changed() {
        if (due.compareAndSet(false, true) && running) {
            publishSoon();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // publish() handles failures
    private void publishSoon() {
        thread.schedule(this::publish, GATHER.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void publish() {
        due.set(false);
        try {
            events.publishEvent(new HeartbeatEvent(this, changes.incrementAndGet()));
        } catch (RuntimeException e) {
            log.warn("HeartbeatEvent listener failed", e);
        }
    }

    /** Events wait for the start, because listeners may not be registered earlier. */
    @Override
    public void start() {
        running = true;
        if (due.get()) {
            publishSoon();
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public void destroy() {
        thread.shutdownNow();
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
