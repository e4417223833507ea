package io.registry.client.proxy;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.redo.Failures;
import io.registry.client.runtime.ClientCounters;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers one ephemeral instance over HTTP and sends its heartbeats. If the server lacks the instance or the
 * registration failed, the next heartbeat registers it again.
 *
 * <p><b>Threading</b>: for the client loop. Any thread may read what the status needs.
 */
final class BeatingInstance {

    private static final Logger log = LoggerFactory.getLogger(BeatingInstance.class);

    private static final long AFTER_FAILURE_MILLIS = 1_000;

    /** How long a deregistration is retried. A restarted server restores its saved instances. */
    private static final long LEAVE_MILLIS = 300_000;

    private final ClientLoop loop;
    private final HttpNaming http;
    private final ServiceKey service;
    private final ClientCounters counters;
    private volatile Instance instance;

    /** The last acknowledged registration, or null. */
    private volatile @Nullable Instance acknowledged;

    private boolean wanted;
    private boolean light;
    private boolean over;

    /** Whether a deregistration is pending. */
    private boolean leaving;

    private long leaveUntilMillis;
    private long intervalMillis;
    private volatile @Nullable String refusal;

    /** Why the server rejects heartbeats, or null. */
    private volatile @Nullable String beatRefusal;

    private int refusals;
    private long againMillis;
    private int generation;

    /** The number of consecutive failed calls. */
    private int failures;

    /** The next heartbeat; null if one is in flight or none is scheduled. */
    private ClientLoop.@Nullable Timer next;

    BeatingInstance(ClientLoop loop, HttpNaming http, ServiceKey service, Instance instance, ClientCounters counters) {
        this.loop = loop;
        this.http = http;
        this.service = service;
        this.instance = instance;
        this.counters = counters;
        this.intervalMillis = instance.heartBeatIntervalMillis();
    }

    Instance instance() {
        return instance;
    }

    boolean isLeaving() {
        return leaving;
    }

    boolean registered() {
        return instance.equals(acknowledged);
    }

    @Nullable
    String refusal() {
        String ofRegistration = refusal;
        return ofRegistration == null ? beatRefusal : ofRegistration;
    }

    String subject() {
        return "registration " + service.groupedName() + " " + instance.address();
    }

    /** False if the first registration was rejected. */
    boolean isWanted() {
        return wanted;
    }

    /** Retries without backoff, because a rejected request may now succeed. */
    void permissionsChanged() {
        againMillis = 0;
        if (failures > 0 && next != null) {
            cancelNext();
            beat(generation);
        }
    }

    /** Registers or updates the instance. If the server rejects an update, the previous registration stays. */
    CompletableFuture<Void> register(Instance next) {
        Instance before = wanted ? instance : null;
        instance = next;
        wanted = true;
        return send(before);
    }

    CompletableFuture<Void> repeat() {
        counters.repeated();
        return send(instance);
    }

    /**
     * Sends the registration.
     *
     * @param before the instance to revert to on rejection, or null
     */
    private CompletableFuture<Void> send(@Nullable Instance before) {
        Instance sent = instance;
        light = false;
        intervalMillis = sent.heartBeatIntervalMillis();
        int number = ++generation;
        cancelNext();
        CompletableFuture<Void> result = new CompletableFuture<>();
        Outcome.of(http.register(service, sent), (nothing, failure) -> {
            if (!over && number == generation) {
                failures = failure == null ? 0 : failures + 1;
                if (failure == null) {
                    acknowledged = sent;
                    refusal = null;
                    beatRefusal = null;
                    refusals = 0;
                } else if (Failures.isRefusal(failure)) {
                    // A registration whose caller timed out must still be retried.
                    refused(failure, result.isCancelled() ? sent : before);
                }
                beatLater(number);
            }
            // Complete last, so that the caller sees the updated state.
            if (failure == null) {
                result.complete(null);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Stops the heartbeats and deregisters the instance, with retries. */
    CompletableFuture<Void> end() {
        over = true;
        cancelNext();
        leaving = true;
        leaveUntilMillis = loop.nowMillis() + LEAVE_MILLIS;
        return leave(0);
    }

    private CompletableFuture<Void> leave(int refused) {
        CompletableFuture<Void> result = http.deregister(service, instance);
        Outcome.of(result, (nothing, failure) -> {
            Duration again = loop.timeouts().refused(refused);
            leaving &= failure != null && loop.nowMillis() + again.toMillis() < leaveUntilMillis;
            if (leaving) {
                loop.after(again, () -> {
                    if (leaving) {
                        counters.repeated();
                        Outcome.ignore(leave(refused + 1));
                    }
                });
            }
        });
        return result;
    }

    /** Stops without deregistering, because the registration was rejected or superseded. */
    void forget() {
        over = true;
        cancelNext();
        leaving = false;
    }

    /** Sends the next heartbeat sooner after a failure, because the server may return without the instance. */
    private void beatLater(int number) {
        long after = failures == 0
                ? intervalMillis
                : Math.min(intervalMillis, AFTER_FAILURE_MILLIS << Math.min(failures - 1, 10));
        long untilRetry = againMillis - loop.nowMillis();
        if (refusal != null && untilRetry > 0) {
            after = Math.min(after, untilRetry);
        }
        next = loop.after(Duration.ofMillis(Math.max(100, after)), () -> {
            next = null;
            beat(number);
        });
    }

    private void cancelNext() {
        ClientLoop.Timer waiting = next;
        if (waiting != null) {
            waiting.cancel();
            next = null;
        }
    }

    private void beat(int number) {
        if (over || number != generation) {
            return;
        }
        Instance known = acknowledged;
        if (known == null) {
            again(number);
            return;
        }
        Outcome.of(http.beat(service, known, light), (answer, failure) -> {
            if (over || number != generation) {
                return;
            }
            failures = failure == null ? 0 : failures + 1;
            if (failure == null) {
                beatRefusal = null;
            }
            if (failure != null) {
                log.debug("heartbeat failed: {} cause={}", subject(), failure.getMessage());
                light = false;
                if (Failures.isRefusal(failure)) {
                    if (beatRefusal == null) {
                        log.warn("heartbeats rejected by the server: {} cause={}", subject(), failure.getMessage());
                    }
                    beatRefusal = failure.getMessage();
                }
            } else if (answer.code() == HttpNaming.NOT_REGISTERED) {
                log.info("not known to the server, registering again: {}", subject());
                acknowledged = null;
                again(number);
                return;
            } else {
                light = answer.light();
                if (answer.intervalMillis() > 0) {
                    intervalMillis = answer.intervalMillis();
                }
            }
            if (known.equals(instance)) {
                beatLater(number);
            } else {
                // Retry a pending update. Heartbeats keep the previous registration alive meanwhile.
                again(number);
            }
        });
    }

    private void again(int number) {
        if (refusal != null && loop.nowMillis() < againMillis) {
            beatLater(number);
            return;
        }
        Outcome.ignore(repeat());
    }

    private void refused(Throwable failure, @Nullable Instance before) {
        counters.refused();
        if (before == null) {
            wanted = false;
            return;
        }
        if (!before.equals(instance)) {
            // Revert the update; its caller receives the error.
            instance = before;
            intervalMillis = before.heartBeatIntervalMillis();
            return;
        }
        if (refusal == null) {
            log.warn("rejected by the server, will retry: {} cause={}", subject(), failure.getMessage());
        }
        refusal = failure.getMessage();
        againMillis = loop.nowMillis() + loop.timeouts().refused(refusals++).toMillis();
    }
}
