package io.registry.client;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one service's calls on the loop, and hands their results to the application: to a waiting thread, or to
 * a stage that completes off the loop.
 *
 * <p>Calls time out on the loop. A rejection therefore either reaches the caller and is reverted, or comes too late and
 * is retried; it cannot fall between the two.
 *
 * <p><b>Threading</b>: any thread.
 */
final class Calls {

    private static final Logger log = LoggerFactory.getLogger(Calls.class);

    /** How much longer than its timeout a thread waits for a call, in case the loop is stalled. */
    private static final Duration STALL_MAX = Duration.ofSeconds(1);

    /** The same for a call that waits for the client's start. */
    private static final Duration STARTUP_MAX = Duration.ofMinutes(2);

    private final ClientCore core;
    private final ClientLoop loop;
    private final String service;
    private final AtomicBoolean closed = new AtomicBoolean();

    private final Set<CompletableFuture<?>> unfinished = ConcurrentHashMap.newKeySet();

    private volatile boolean aborted;

    /** Set on the loop, so that calls made before the close still run, and later ones leave nothing behind. */
    private boolean refusing;

    /** Set on the loop while the close withdraws requests. A request that ends then has had no response. */
    private boolean withdrawing;

    /** Takes the name of the service for messages. */
    Calls(ClientCore core, String service) {
        this.service = service;
        this.core = core;
        this.loop = core.loop();
    }

    boolean isClosed() {
        return closed.get();
    }

    void checkOpen() {
        if (closed.get()) {
            throw closedFailure();
        }
    }

    /** Starts a call with the default timeout. Its result completes on the loop, and is not for the application. */
    <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> task) {
        return start(task, core.callMax());
    }

    /** Starts a call whose timeout begins after the client's start. When it times out, the task's future is cancelled. */
    <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> task, Duration max) {
        return start(task, max, core.startup()::timeout);
    }

    private <T> CompletableFuture<T> start(
            Supplier<CompletableFuture<T>> task,
            Duration max,
            BiFunction<Duration, Runnable, ClientLoop.Timer> duringStartup) {
        if (!core.startup().isOver()) {
            return startUntimed(() -> timed(task.get(), max, duringStartup));
        }
        long calledNanos = loop.nowNanos();
        return startUntimed(() -> timed(
                task.get(),
                max,
                (whole, cancel) -> loop.after(whole.minusNanos(loop.nowNanos() - calledNanos), cancel)));
    }

    /** Starts a call whose caller has chosen the timeout, and so does not want to wait for a silent server any longer. */
    <T> CompletableFuture<T> startWithin(Supplier<CompletableFuture<T>> task, Duration max) {
        return start(task, max, loop::afterIdle);
    }

    /** Starts a call that waits until a server responds or the service closes. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    <T> CompletableFuture<T> startUntimed(Supplier<CompletableFuture<T>> task) {
        checkOpen();
        CompletableFuture<T> call =
                loop.call(() -> refusing ? CompletableFuture.failedFuture(closedFailure()) : task.get());
        unfinished.add(call);
        Outcome.of(call, (value, failure) -> unfinished.remove(call));
        if (aborted) {
            call.completeExceptionally(closedFailure());
        }
        return call;
    }

    private <T> CompletableFuture<T> timed(
            CompletableFuture<T> request, Duration max, BiFunction<Duration, Runnable, ClientLoop.Timer> timers) {
        if (request.isDone()) {
            return request;
        }
        ClientLoop.Timer timer = timers.apply(max, () -> request.cancel(false));
        return Outcome.mapFailure(request, failure -> {
            timer.cancel();
            if (withdrawing) {
                return closedFailure();
            }
            return request.isCancelled() ? core.timeout(max) : failure;
        });
    }

    /** Waits for a call that has the default timeout. */
    <T> T await(CompletableFuture<T> call) {
        return await(call, core.callMax());
    }

    /** Waits for a call that has the given timeout. */
    <T> T await(CompletableFuture<T> call, Duration max) {
        if (loop.inLoop()) {
            throw new RegistryException(ErrorCode.ILLEGAL_STATE, "blocking call on the client's event loop");
        }
        try {
            return loop.await(call, max.plus(core.startup().isOver() ? STALL_MAX : STARTUP_MAX));
        } catch (TimeoutException e) {
            giveUp(call);
            throw forCaller(core.timeout(max));
        } catch (ExecutionException e) {
            throw forCaller(e.getCause());
        } catch (InterruptedException e) {
            giveUp(call);
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.UNREACHABLE, "interrupted while waiting for a server");
        }
    }

    /** Ends the wait for a call as its timeout would, so that a later rejection reverts nothing. */
    private void giveUp(CompletableFuture<?> call) {
        loop.execute(() -> call.cancel(false));
    }

    /** Starts a call and returns a stage for the application. A call that cannot start gives a failed stage. */
    <T> CompletableFuture<T> stage(Supplier<CompletableFuture<T>> starter) {
        try {
            return offLoop(starter.get());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns a future that completes on a thread of its own, so that its callbacks may block. */
    <T> CompletableFuture<T> offLoop(CompletableFuture<T> call) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        Outcome.of(
                call,
                (value, failure) ->
                        handOver(() -> Outcome.complete(stage, value, failure == null ? null : forCaller(failure))));
        return stage;
    }

    private void handOver(Runnable finish) {
        try {
            core.callbacks().execute(finish);
        } catch (RuntimeException | Error e) {
            log.warn("cannot start a thread to complete a call, retrying", e);
            loop.after(loop.timeouts().executor(), () -> handOver(finish));
        }
    }

    /**
     * Refuses further calls, runs a last task on the loop, and waits for it and for the running calls. Calls that are
     * unfinished after that fail.
     *
     * @return false if the service was already closed
     */
    boolean close(Supplier<CompletableFuture<Void>> last, Duration max) {
        if (!closed.compareAndSet(false, true)) {
            return false;
        }
        CompletableFuture<Void> left = loop.call(() -> {
            refusing = true;
            withdrawing = true;
            try {
                return last.get();
            } finally {
                withdrawing = false;
            }
        });
        CompletableFuture<Void> running = CompletableFuture.allOf(unfinished.toArray(new CompletableFuture<?>[0]));
        try {
            loop.await(CompletableFuture.allOf(left, running), max);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.debug("closing without a response; the server removes the registrations of a closed connection", e);
        }
        aborted = true;
        unfinished.forEach(call -> call.completeExceptionally(closedFailure()));
        return true;
    }

    /**
     * Returns an exception with the caller's stack trace: the original was created on the loop and may be shared. Its
     * message also tells of a failed login.
     */
    RegistryException forCaller(@Nullable Throwable failure) {
        return failure instanceof RegistryException known
                ? new RegistryException(known.code(), core.tokens().explain(known))
                : new RegistryException(ErrorCode.INTERNAL, String.valueOf(failure));
    }

    private RegistryException closedFailure() {
        return new RegistryException(ErrorCode.ILLEGAL_STATE, "this " + service + " was closed");
    }
}
