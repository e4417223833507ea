package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.listen.ServiceListener;
import io.registry.client.redo.Failures;
import io.registry.client.runtime.Outcome;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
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
 * <p><b>Threading</b>: any thread. Events have their own thread, because their listeners query the registry.
 */
final class Heartbeat implements SmartLifecycle, DisposableBean {

    private static final Logger log = LoggerFactory.getLogger(Heartbeat.class);

    /** The batching window. Changes arrive in bursts, for example after a server restart. */
    private static final Duration GATHER = Duration.ofMillis(200);

    /** The event interval if fuzzy watches are unavailable. */
    private static final Duration FALLBACK_INTERVAL = Duration.ofSeconds(10);

    private final NamingService naming;
    private final String group;
    private final ApplicationEventPublisher events;
    private final Set<String> followed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean watching = new AtomicBoolean();
    private final AtomicBoolean due = new AtomicBoolean();
    private final AtomicLong changes = new AtomicLong();
    private final ServiceListener ofInstances = change -> changed();
    private final FuzzyWatcher ofServices = event -> changed();
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread made = new Thread(task, "registry-heartbeat");
                made.setDaemon(true);
                return made;
            },
            // Drop changes after shutdown.
            new ThreadPoolExecutor.DiscardPolicy());
    private volatile boolean running;

    Heartbeat(NamingService naming, String group, ApplicationEventPublisher events) {
        this.naming = naming;
        this.group = group;
        this.events = events;
    }

    /** Starts publishing events for a service's instances. */
    void follow(String service) {
        if (followed.add(service)) {
            naming.subscribe(service, group, ofInstances);
        }
    }

    /** Starts publishing events for the set of services. */
    @SuppressWarnings("FutureReturnValueIgnored") // it never fails
    void followAll() {
        if (watching.compareAndSet(false, true)) {
            Outcome.of(naming.fuzzyWatch("*", group, ofServices), (services, failure) -> {
                if (Failures.isRefusal(failure)) {
                    thread.scheduleWithFixedDelay(
                            this::changed,
                            FALLBACK_INTERVAL.toMillis(),
                            FALLBACK_INTERVAL.toMillis(),
                            TimeUnit.MILLISECONDS);
                }
            });
        }
    }

    private void changed() {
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
