package io.registry.server.boot;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.Problem;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.storage.RestoreMark;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from serving until its cluster has data, and then gives the providers time to return. Each member decides
 * by the replicated state, so it does not matter which one gets the restore, or whether any restarts meanwhile.
 *
 * <p>While the providers return, a subscription to an empty list is held for up to about 5 s before it fails. After
 * such a failure, nacos-client 2.0 to 2.4 does not use the list that it has.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class RestoreWait implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryNode.class);

    /** Eureka's clients are the last to register again, at a heartbeat that comes every 30 s. */
    private static final Duration PROVIDERS_RETURN = Duration.ofSeconds(40);

    /** The state is polled, because a snapshot that differs only in a switch notifies nobody. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final PersistentStore store;
    private final Readiness readiness;
    private final LongSupplier wallMillis;
    private final ScheduledExecutorService timer;
    private final Runnable serve;

    /** Held while the node begins to serve, so that its stop comes wholly before or after that. */
    private final Lock deciding = new ReentrantLock();

    private boolean closed;

    /** {@code serve} runs once, and may block for a short time. */
    RestoreWait(
            PersistentStore store,
            Readiness readiness,
            LongSupplier wallMillis,
            ScheduledExecutorService timer,
            Runnable serve) {
        this.store = store;
        this.readiness = readiness;
        this.wallMillis = wallMillis;
        this.timer = timer;
        this.serve = serve;
    }

    /**
     * Call when the state has loaded. If the cluster has data, the node serves before this returns.
     *
     * @param problem says why the node waits, once it does
     */
    void start(Supplier<@Nullable Problem> problem) {
        if (RestoreMark.lacksData(store.state())) {
            readiness.awaitRestore();
            readiness.enter(Readiness.Phase.AWAITING_RESTORE);
            Problem why = Objects.requireNonNull(problem.get());
            LOG.warn("awaiting a restore: {} {}", why.text(), why.advice());
            checkLater();
            return;
        }
        // The others may have finished a moment ago.
        RestoreMark mark = RestoreMark.of(store.state());
        long since = Math.max(0, wallMillis.getAsLong() - mark.finishedMillis());
        serve(mark.awaited() ? PROVIDERS_RETURN.minusMillis(since) : Duration.ZERO);
    }

    private void checkLater() {
        var unused = timer.schedule(this::check, CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void check() {
        if (RestoreMark.lacksData(store.state())) {
            checkLater();
            return;
        }
        deciding.lock();
        try {
            if (!closed) {
                LOG.info("the cluster has its data: serving, but no empty list for {} s", PROVIDERS_RETURN.toSeconds());
                serve(PROVIDERS_RETURN);
            }
        } catch (RuntimeException e) {
            LOG.error("the cluster has its data, but this member has failed to serve it: start it again", e);
        } finally {
            deciding.unlock();
        }
    }

    private void serve(Duration withoutEmptyLists) {
        boolean awaitsProviders = withoutEmptyLists.toMillis() > 0;
        readiness.awaitProviders(awaitsProviders);
        serve.run();
        if (awaitsProviders) {
            var unused = timer.schedule(
                    () -> readiness.awaitProviders(false), withoutEmptyLists.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** After this, the node does not begin to serve. */
    @Override
    public void close() {
        deciding.lock();
        try {
            closed = true;
        } finally {
            deciding.unlock();
        }
    }
}
