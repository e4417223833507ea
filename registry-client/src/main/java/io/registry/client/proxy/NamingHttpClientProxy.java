package io.registry.client.proxy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.api.model.ServicePage;
import io.registry.client.access.TokenSource;
import io.registry.client.cache.AskedLists;
import io.registry.client.cache.ServiceCache;
import io.registry.client.http.HttpCaller;
import io.registry.client.http.HttpCaller.Turn;
import io.registry.client.redo.Failures;
import io.registry.client.runtime.ClientCounters;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import io.registry.client.server.ListSource;
import io.registry.proto.payload.WireService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Naming operations over HTTP, with heartbeats for ephemeral instances and polling for subscriptions. Used when gRPC is
 * unavailable, and for persistent instances if the server requires it.
 */
public final class NamingHttpClientProxy implements NamingClientProxy {

    /** The polling interval if the server specifies none. */
    private static final long POLL_MILLIS = 10_000;

    /** The minimum polling interval, also used after a failure. */
    private static final long POLL_MILLIS_MIN = 1_000;

    private static final Logger log = LoggerFactory.getLogger(NamingHttpClientProxy.class);

    private record InstanceOf(Object owner, ServiceKey service, InstanceKey instance) {
        private Place place() {
            return new Place(service, instance);
        }
    }

    /** An instance's identity on the server, regardless of owner. */
    private record Place(ServiceKey service, InstanceKey instance) {}

    /** A service that is polled. */
    private static final class Poll {
        private boolean over;
        private CompletableFuture<?> asked = CompletableFuture.completedFuture(null);
        private volatile boolean answered;

        /** Why the server rejects the poll, or null. */
        private volatile @Nullable String refusal;

        private int refusals;

        /** The next poll; null while one is in flight. */
        private ClientLoop.@Nullable Timer next;

        /** Completed by the first response, or by the failure of the current attempt. */
        private CompletableFuture<Void> first = new CompletableFuture<>();

        private void end() {
            over = true;
            asked.cancel(false);
        }
    }

    private final ClientLoop loop;
    private final HttpNaming http;
    private final ServiceCache cache;
    private final AskedLists queryCache;
    private final ClientCounters counters;
    private final Map<InstanceOf, BeatingInstance> beating = Collections.synchronizedMap(new LinkedHashMap<>());

    /** The number of owners that registered each instance. */
    private final Map<Place, Integer> places = new HashMap<>();

    /** Instances whose deregistration may still be pending. */
    private final Map<Place, BeatingInstance> leaving = new LinkedHashMap<>();

    private final Map<ServiceKey, Poll> polls = Collections.synchronizedMap(new LinkedHashMap<>());
    private boolean closed;

    public NamingHttpClientProxy(
            ClientLoop loop,
            HttpCaller caller,
            TokenSource tokens,
            ServiceCache cache,
            AskedLists queryCache,
            String contextPath,
            String namespace,
            String zone,
            ClientCounters counters) {
        this.loop = loop;
        this.http = new HttpNaming(caller, tokens, contextPath, namespace, zone);
        this.cache = cache;
        this.queryCache = queryCache;
        this.counters = counters;
    }

    /** Retries rejected requests, which may now succeed. */
    public void permissionsChanged() {
        beating.values().forEach(BeatingInstance::permissionsChanged);
        polls.forEach(this::retryRejected);
    }

    /** Stops all heartbeats and polls. */
    public void close() {
        closed = true;
        beating.values().forEach(BeatingInstance::forget);
        leaving.values().forEach(BeatingInstance::forget);
        polls.values().forEach(Poll::end);
    }

    @Override
    public CompletableFuture<Void> register(Object owner, ServiceKey service, Instance instance) {
        InstanceOf key = new InstanceOf(owner, service, instance.key());
        BeatingInstance gone = leaving.remove(key.place());
        if (gone != null) {
            gone.forget();
        }
        BeatingInstance before = beating.get(key);
        BeatingInstance beats = before != null ? before : new BeatingInstance(loop, http, service, instance, counters);
        if (beating.put(key, beats) == null) {
            places.merge(key.place(), 1, Integer::sum);
        }
        return Outcome.after(beats.register(instance), (nothing, failure) -> {
            if (!beats.isWanted()) {
                // The first registration was rejected; its caller receives the error.
                if (beating.get(key) == beats) {
                    remove(key);
                }
                if (gone == null) {
                    beats.forget();
                } else {
                    // Resume the deregistration that this registration superseded.
                    Outcome.ignore(leave(key, beats));
                }
            }
        });
    }

    @Override
    public CompletableFuture<Void> registerBatch(Object owner, ServiceKey service, List<Instance> instances) {
        List<InstanceKey> keep = instances.stream().map(Instance::key).toList();
        List<InstanceKey> gone = new ArrayList<>();
        for (InstanceOf each : beating.keySet()) {
            if (each.owner == owner && each.service.equals(service) && !keep.contains(each.instance)) {
                gone.add(each.instance);
            }
        }
        CompletableFuture<Void> removed = deregister(owner, service, gone);
        List<CompletableFuture<Void>> added = new ArrayList<>();
        instances.forEach(instance -> added.add(register(owner, service, instance)));
        CompletableFuture<Void> result = CompletableFuture.allOf(removed, allOf(added));
        // After a timeout, a rejection must not revert a registration.
        added.forEach(each -> Outcome.givesUp(result, each));
        return result;
    }

    @Override
    public Optional<Instance> registered(Object owner, ServiceKey service, InstanceKey instance) {
        return Optional.ofNullable(beating.get(new InstanceOf(owner, service, instance)))
                .map(BeatingInstance::instance);
    }

    @Override
    public CompletableFuture<Void> deregister(Object owner, ServiceKey service, List<InstanceKey> instances) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (InstanceKey instance : instances) {
            InstanceOf key = new InstanceOf(owner, service, instance);
            BeatingInstance beats = remove(key);
            BeatingInstance same = places.containsKey(key.place()) ? at(key.place()) : null;
            if (beats != null && same != null) {
                // Another owner registered the same instance, so restore that registration.
                beats.forget();
                all.add(same.repeat());
            } else if (beats != null) {
                all.add(leave(key, beats));
            }
        }
        return allOf(all);
    }

    private @Nullable BeatingInstance remove(InstanceOf key) {
        BeatingInstance beats = beating.remove(key);
        if (beats != null) {
            places.computeIfPresent(key.place(), (place, count) -> count == 1 ? null : count - 1);
        }
        return beats;
    }

    private @Nullable BeatingInstance at(Place place) {
        for (Map.Entry<InstanceOf, BeatingInstance> each : beating.entrySet()) {
            if (each.getKey().place().equals(place)) {
                return each.getValue();
            }
        }
        return null;
    }

    private CompletableFuture<Void> leave(InstanceOf key, BeatingInstance beats) {
        leaving.values().removeIf(each -> !each.isLeaving());
        BeatingInstance gone = leaving.put(key.place(), beats);
        if (gone != null) {
            gone.forget();
        }
        return beats.end();
    }

    @Override
    public CompletableFuture<Void> registerPersistent(ServiceKey service, Instance instance) {
        return http.register(service, instance);
    }

    @Override
    public CompletableFuture<Void> deregisterPersistent(ServiceKey service, Instance instance) {
        return http.deregister(service, instance);
    }

    @Override
    public CompletableFuture<Void> subscribe(ServiceKey service) {
        Poll there = polls.get(service);
        if (there != null) {
            // Copy, so that one caller's cancellation does not affect the others.
            CompletableFuture<Void> answer = there.first.copy();
            retryRejected(service, there);
            return answer;
        }
        Poll poll = new Poll();
        polls.put(service, poll);
        CompletableFuture<Void> first = poll.first.copy();
        poll(service, poll);
        return first;
    }

    /** Retries a rejected poll at once, so that the caller gets a current result. */
    private void retryRejected(ServiceKey service, Poll poll) {
        ClientLoop.Timer next = poll.next;
        if (poll.refusal != null && next != null) {
            next.cancel();
            poll(service, poll);
        }
    }

    private void poll(ServiceKey service, Poll poll) {
        poll.next = null;
        if (poll.over || closed) {
            return;
        }
        CompletableFuture<WireService> asked = http.list(Turn.LAST, service, cache);
        poll.asked = asked;
        Outcome.of(asked, (found, failure) -> {
            if (poll.over || closed) {
                return;
            }
            long again = POLL_MILLIS_MIN;
            poll.answered = failure == null;
            if (failure instanceof RegistryException known
                    && Failures.isRefusal(known)
                    && known.code() != ErrorCode.NOT_FOUND) { // proxies return 404 while the registry is down
                again = refused(service, poll, known);
            } else {
                poll.refusal = null;
                poll.refusals = 0;
            }
            if (failure == null) {
                ListSource source = http.http().source();
                cache.applyUpdate(source, found, false);
                again = found.cacheMillis() > 0 ? found.cacheMillis() : POLL_MILLIS;
                if (cache.isInDoubt(service)) {
                    // Poll faster during probation, which takes several responses to end.
                    again = Math.min(again, loop.timeouts().newcomer().toMillis() / 3);
                }
                poll.first.complete(null);
            } else if (!poll.first.isDone()) {
                CompletableFuture<Void> waited = poll.first;
                poll.first = new CompletableFuture<>();
                waited.completeExceptionally(failure);
            }
            poll.next = loop.after(Duration.ofMillis(Math.max(POLL_MILLIS_MIN, again)), () -> poll(service, poll));
        });
    }

    /** Records a rejection; returns the retry delay in milliseconds. */
    private long refused(ServiceKey service, Poll poll, Throwable failure) {
        counters.refused();
        if (poll.refusal == null && poll.first.isDone()) {
            log.warn("rejected by the server, will retry: {} cause={}", subject(service), failure.getMessage());
        }
        poll.refusal = String.valueOf(failure.getMessage());
        return loop.timeouts().refused(poll.refusals++).toMillis();
    }

    private static String subject(ServiceKey service) {
        return "subscription " + service.groupedName();
    }

    @Override
    public CompletableFuture<Void> unsubscribe(ServiceKey service) {
        Poll poll = polls.remove(service);
        if (poll != null) {
            poll.end();
            // Release callers that still wait for the first response.
            poll.first.complete(null);
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<WireService> query(ServiceKey service) {
        CompletableFuture<WireService> asked = http.list(Turn.FIRST, service, cache);
        CompletableFuture<WireService> result =
                asked.thenApply(found -> queryCache.completed(http.http().source(), found));
        Outcome.givesUp(result, asked);
        return result;
    }

    @Override
    public CompletableFuture<Departure> awaitSubscribers(ServiceKey service, Instance left, Duration timeout) {
        CompletableFuture<Departure> result = new CompletableFuture<>();
        loop.after(timeout, () -> result.complete(Departure.UNCERTAIN));
        return result;
    }

    @Override
    public CompletableFuture<ServicePage> services(int pageNo, int pageSize, String group) {
        return http.services(pageNo, pageSize, group);
    }

    @Override
    public CompletableFuture<Void> withdraw(Object owner) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (InstanceOf each : List.copyOf(beating.keySet())) {
            if (each.owner == owner) {
                all.add(deregister(owner, each.service, List.of(each.instance)));
            }
        }
        return allOf(all);
    }

    @Override
    public CompletableFuture<Boolean> up() {
        return http.up();
    }

    @Override
    public Standing standing(Object owner) {
        int registrations = 0;
        int registered = 0;
        Map<String, String> refused = new LinkedHashMap<>();
        for (Map.Entry<InstanceOf, BeatingInstance> each : List.copyOf(beating.entrySet())) {
            if (each.getKey().owner != owner) {
                continue;
            }
            registrations++;
            registered += each.getValue().registered() ? 1 : 0;
            String refusal = each.getValue().refusal();
            if (refusal != null) {
                refused.put(each.getValue().subject(), refusal);
            }
        }
        List<Map.Entry<ServiceKey, Poll>> polled = List.copyOf(polls.entrySet());
        int answered = 0;
        for (Map.Entry<ServiceKey, Poll> each : polled) {
            answered += each.getValue().answered ? 1 : 0;
            String refusal = each.getValue().refusal;
            if (refusal != null) {
                refused.put(subject(each.getKey()), refusal);
            }
        }
        return new Standing(registrations, registered, polled.size(), answered, refused);
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<Void>> all) {
        return CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0]));
    }
}
