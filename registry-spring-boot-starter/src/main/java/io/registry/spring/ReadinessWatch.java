package io.registry.spring;

import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Looks at the application's readiness every two seconds: at its {@code ReadinessState}, and at the actuator's group.
 *
 * <p>The state is polled too. Spring Boot refuses traffic a moment before each shutdown, and that is no sickness.
 *
 * <p><b>Threading</b>: any thread. It calls the application on a thread of its own.
 */
final class ReadinessWatch {

    private static final Logger log = LoggerFactory.getLogger(ReadinessWatch.class);

    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** The actuator's name for the state. */
    private static final String STATE = "readinessState";

    /** What is watched. */
    interface Application {

        boolean refusesTraffic();

        /** Returns whether it is out of the registry anyway. */
        boolean isWithdrawn();

        /** Takes the names of what fails, or null. May still be called after {@link #stop}. */
        void report(ReadinessWatch watch, @Nullable String sickness);
    }

    private final Application application;
    private final Supplier<ReadinessLooks.@Nullable Group> groups;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final ExecutorService threads;
    private @Nullable ReadinessLooks looks;
    private boolean searched;
    private boolean warned;

    ReadinessWatch(Application application, Supplier<ReadinessLooks.@Nullable Group> groups) {
        this.application = application;
        this.groups = groups;
        CustomizableThreadFactory factory = new CustomizableThreadFactory("registry-readiness-");
        factory.setDaemon(true);
        this.threads = Executors.newCachedThreadPool(factory);
    }

    void start() {
        threads.execute(this::watch);
    }

    /** Waits for no indicator. */
    void stop() {
        stopped.countDown();
    }

    private void watch() {
        SteadyHealth health = new SteadyHealth();
        try {
            do {
                if (!application.isWithdrawn()) {
                    look(health);
                }
            } while (!stopped.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdown();
        }
    }

    private void look(SteadyHealth health) throws InterruptedException {
        SortedSet<String> failing = failingIndicators();
        if (application.refusesTraffic()) {
            failing.add(STATE);
        }
        application.report(this, health.after(failing.isEmpty() ? null : String.join(", ", failing)));
    }

    /** A fault in reading the group says nothing about the application. */
    private SortedSet<String> failingIndicators() throws InterruptedException {
        try {
            if (!searched) {
                ReadinessLooks.Group group = groups.get();
                looks = group == null ? null : new ReadinessLooks(group, threads, System::nanoTime);
                searched = true;
            }
            return looks == null ? new TreeSet<>() : looks.look();
        } catch (RuntimeException e) {
            if (!warned && stopped.getCount() > 0) {
                warned = true;
                log.warn("cannot read the health group readiness, following only the ReadinessState meanwhile", e);
            }
            return new TreeSet<>();
        }
    }
}
