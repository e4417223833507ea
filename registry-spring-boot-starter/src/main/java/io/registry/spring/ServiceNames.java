package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.api.model.ServiceKey;
import io.registry.api.model.ServicePage;
import io.registry.spring.internal.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;

/**
 * Lists the services of a group without ever failing. While the registry answers, each call queries it. Once a query
 * fails or is overdue, calls get the last list at once, and a single query is repeated in the background. Before the
 * first answer, the last list consists of the client's cached services.
 *
 * <p><b>Threading</b>: any thread; never blocks. The timer is not that of {@link Heartbeat}, whose listeners wait for
 * these results.
 */
final class ServiceNames implements DisposableBean {

    private static final Logger log = LoggerFactory.getLogger(ServiceNames.class);

    private static final int PAGE = 500;
    private static final Duration RETRY_IN_OUTAGE = Duration.ofSeconds(2);
    private static final Duration RETRY_AFTER_REJECTION = Duration.ofSeconds(10);

    private enum Outcome {
        ANSWERED,
        REJECTED,
        /** Unanswered although the client was connected. Only an answer shows that this is over. */
        SILENT,
        /** Unanswered without a connection. This is over when the client connects. */
        DISCONNECTED
    }

    /**
     * The outcome of the newest query that has one.
     *
     * @param query its sequence number
     * @param names the last answer; null before the first
     */
    private record State(
            long query,
            Outcome outcome,
            String cause,
            @Nullable List<String> names) {

        /** An answer that was overdue still counts; nothing replaces the answer to the same or a later query. */
        State then(State next) {
            if (next.query < query || next.query == query && outcome == Outcome.ANSWERED) {
                return names == null ? new State(query, outcome, cause, next.names) : this;
            }
            return next.names == null ? new State(next.query, next.outcome, next.cause, names) : next;
        }
    }

    private final NamingService naming;
    private final String group;
    private final Heartbeat heartbeat;
    private final ScheduledExecutorService timer = Timers.named("registry-service-names");
    private final AtomicLong queries = new AtomicLong();
    private final AtomicReference<State> state = new AtomicReference<>(new State(0, Outcome.ANSWERED, "", null));
    private final AtomicBoolean retrying = new AtomicBoolean();

    ServiceNames(NamingService naming, String group, Heartbeat heartbeat) {
        this.naming = naming;
        this.group = group;
        this.heartbeat = heartbeat;
    }

    /** Returns the names as an unmodifiable list. */
    CompletableFuture<List<String>> list() {
        heartbeat.followAll();
        Outcome last = state().outcome();
        if (last == Outcome.SILENT || last == Outcome.DISCONNECTED && !Connection.isUp(naming)) {
            return CompletableFuture.completedFuture(known());
        }
        CompletableFuture<Boolean> settled = new CompletableFuture<>();
        query(() -> settled.complete(true), () -> settled.complete(true));
        return settled.thenApply(done -> known());
    }

    /** Queries the registry, and fails if it does not answer. */
    CompletableFuture<ServicePage> probe() {
        return AsyncCalls.services(naming, 1, 1, group).toCompletableFuture();
    }

    /** Returns the registry's error message if it rejected the last query, else null. */
    @Nullable
    String rejection() {
        State now = state();
        return now.outcome() == Outcome.REJECTED ? now.cause() : null;
    }

    private State state() {
        return Objects.requireNonNull(state.get());
    }

    private List<String> known() {
        List<String> names = state().names();
        return names != null
                ? names
                : naming.getCachedServices().stream()
                        .filter(service -> service.group().equals(group))
                        .map(ServiceKey::name)
                        .sorted()
                        .toList();
    }

    /** Runs a query and records its outcome before each callback. */
    private void query(Runnable onOverdue, Runnable onEnd) {
        long number = queries.incrementAndGet();
        Runnable overdue = () -> {
            // Without an earlier answer, the call gets its whole timeout, unless the cache can stand in for a server.
            if (state().names() != null || (!Connection.isUp(naming) && !known().isEmpty())) {
                update(unanswered(number, "the answer is overdue"));
                onOverdue.run();
            }
        };
        Stages.onCompletion(pages(1, new ArrayList<>(), overdue), (names, failure) -> {
            try {
                if (failure == null) {
                    update(new State(number, Outcome.ANSWERED, "", names));
                } else if (!Stages.isClosed(failure)) {
                    update(failed(number, failure));
                }
            } finally {
                onEnd.run();
            }
        });
    }

    private CompletionStage<List<String>> pages(int number, List<String> found, Runnable overdue) {
        CompletionStage<ServicePage> request = AsyncCalls.services(naming, number, PAGE, group);
        Future<?> deadline = timer.schedule(overdue, Connection.WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        return request.whenComplete((page, failure) -> deadline.cancel(false)).thenCompose(page -> {
            found.addAll(page.names());
            return page.names().size() == PAGE
                    ? pages(number + 1, found, overdue)
                    : CompletableFuture.completedFuture(List.copyOf(found));
        });
    }

    private State failed(long query, Throwable failure) {
        String cause = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        return Stages.isRejection(failure) ? new State(query, Outcome.REJECTED, cause, null) : unanswered(query, cause);
    }

    private State unanswered(long query, String cause) {
        return new State(query, Connection.isUp(naming) ? Outcome.SILENT : Outcome.DISCONNECTED, cause, null);
    }

    private void update(State next) {
        State before = Objects.requireNonNull(state.getAndUpdate(now -> now.then(next)));
        State after = before.then(next);
        if (after.outcome() == Outcome.REJECTED && before.outcome() != Outcome.REJECTED) {
            log.error("listing services is rejected, using the last list: group={} cause={}", group, after.cause());
        } else if (after.outcome() != Outcome.ANSWERED && before.outcome() == Outcome.ANSWERED) {
            log.warn("listing services failed, using the last list: group={} cause={}", group, after.cause());
        } else if (after.outcome() == Outcome.ANSWERED && before.outcome() != Outcome.ANSWERED) {
            log.info("listing services works again: group={}", group);
        }
        // Callers have had an outdated list.
        if (before.outcome() != Outcome.ANSWERED && !Objects.equals(before.names(), after.names())) {
            heartbeat.changed();
        }
        retryLater();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // query() records failures
    private void retryLater() {
        Outcome last = state().outcome();
        if (last != Outcome.ANSWERED && retrying.compareAndSet(false, true)) {
            Duration pause = last == Outcome.REJECTED ? RETRY_AFTER_REJECTION : RETRY_IN_OUTAGE;
            timer.schedule(this::retry, pause.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void retry() {
        query(() -> {}, () -> {
            retrying.set(false);
            retryLater();
        });
    }

    @Override
    public void destroy() {
        timer.shutdownNow();
    }
}
