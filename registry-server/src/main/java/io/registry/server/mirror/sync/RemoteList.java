package io.registry.server.mirror.sync;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.proto.payload.WireService;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The subscription to one service on one connection. It passes on the newest list, with true health.
 *
 * <p>Times are monotonic. <b>Threading</b>: on the client loop.
 */
final class RemoteList {

    interface Listener {

        void listed(List<Instance> instances);

        /** The last list no longer counts, and no other will come for now. */
        void interrupted();

        /** A request has ended, so {@link RemoteList#advance} may have something to do. */
        void answered();
    }

    private final ServiceKey service;
    private final Remote remote;
    private final Totals totals;
    private final LongSupplier nowMillis;
    private final Listener listener;

    private boolean subscribed;
    private boolean asking;
    private boolean hasList;
    private boolean pushedSinceAsked;
    private long passed;
    private long bytes;

    /** The newest list, while it calls everything healthy and the truth is awaited. */
    private @Nullable List<Instance> protectedList;

    private @Nullable RegistryException failure;
    private long retryMillis = Long.MIN_VALUE;
    private int failures;

    RemoteList(ServiceKey service, Remote remote, Totals totals, LongSupplier nowMillis, Listener listener) {
        this.service = service;
        this.remote = remote;
        this.totals = totals;
        this.nowMillis = nowMillis;
        this.listener = listener;
    }

    /** Sends the request that is needed now, if any. */
    void advance(boolean wanted) {
        if (asking || nowMillis.getAsLong() < retryMillis) {
            return;
        }
        if (!wanted) {
            failure = null;
            if (subscribed) {
                asking = true;
                remote.unsubscribe(service, this::unsubscribed, refusal -> unsubscribed());
            }
        } else if (protectedList != null) {
            askHealth(protectedList);
        } else if (!subscribed || failure != null) {
            subscribe();
        }
    }

    private void subscribe() {
        asking = true;
        subscribed = true;
        pushedSinceAsked = false;
        remote.subscribe(
                service,
                list -> {
                    // The response may be older than a push that overtook it. If it is newer, another push follows.
                    if (!pushedSinceAsked) {
                        take(list);
                    }
                    answered();
                },
                refusal -> {
                    fail(refusal);
                    answered();
                });
    }

    /** If the other side goes on pushing, its pushes are ignored. */
    private void unsubscribed() {
        subscribed = false;
        close();
        answered();
    }

    private void askHealth(List<Instance> list) {
        asking = true;
        protectedList = null;
        long before = passed;
        Consumer<List<Instance>> pass = instances -> {
            if (failure == null && passed == before) {
                pass(instances);
            }
            answered();
        };
        remote.healthy(service, healthy -> pass.accept(withHealth(list, healthy)), refusal -> pass.accept(list));
    }

    private static List<Instance> withHealth(List<Instance> all, WireService healthy) {
        Set<InstanceKey> keys =
                healthy.hosts().instances().stream().map(Instance::key).collect(Collectors.toSet());
        return all.stream()
                .map(each -> each.withHealthy(keys.contains(each.key())))
                .toList();
    }

    private void answered() {
        asking = false;
        listener.answered();
    }

    /** Takes a push; returns whether the list is kept. */
    boolean pushed(WireService list) {
        if (!subscribed) {
            return false;
        }
        pushedSinceAsked = true;
        take(list);
        return failure == null;
    }

    private void take(WireService list) {
        totals.lists++;
        long size = IntStream.range(0, list.hosts().size())
                .mapToLong(list.hosts()::length)
                .sum();
        if (!totals.resize(bytes, size)) {
            fail(new RegistryException(ErrorCode.OVER_LIMIT, "the other side's lists exceed their share of the heap"));
            return;
        }
        bytes = size;
        failure = null;
        retryMillis = Long.MIN_VALUE;
        failures = 0;
        protectedList = list.reachProtectionThreshold() ? list.hosts().instances() : null;
        if (protectedList == null) {
            pass(list.hosts().instances());
        }
    }

    private void pass(List<Instance> instances) {
        hasList = true;
        passed++;
        listener.listed(instances);
    }

    /** Gives up the list, and subscribes again after a while. */
    void fail(RegistryException cause) {
        failure = cause;
        retryMillis = nowMillis.getAsLong() + Backoff.millis(++failures, !cause.isRetryable());
        close();
    }

    /** Gives up the list. */
    void close() {
        totals.resize(bytes, 0);
        bytes = 0;
        protectedList = null;
        if (hasList) {
            hasList = false;
            listener.interrupted();
        }
    }

    /** Returns whether a list has come, or a refusal that waiting will not change. */
    boolean isAnswered() {
        return hasList || (failure != null && !failure.isRetryable());
    }

    boolean isDue(long atMillis) {
        return failure != null && retryMillis <= atMillis;
    }

    boolean isIdle() {
        return !subscribed && !asking;
    }

    @Nullable
    RegistryException failure() {
        return failure;
    }
}
