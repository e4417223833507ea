package io.registry.client;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.cache.Selected;
import io.registry.client.cache.ServiceView;
import io.registry.client.redo.Failures;
import io.registry.client.runtime.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One naming service's lookups of subscribed services. The first lookup subscribes, and later ones read the cache on
 * the calling thread. Lookups are a follower of their own, so a list outlasts the service's listeners.
 *
 * <p>A list from the disk cache is used only if no server responds.
 *
 * <p>In an outage, only asynchronous lookups fail at once. A blocking caller that retries in a loop would spin.
 *
 * <p><b>Threading</b>: any thread.
 */
final class Lookups {

    /** A service that has been looked up, and is therefore followed. */
    private static final class Lookup {

        /** Whether a caller has received a list. From then on the cache answers, whatever a server does. */
        private volatile boolean served;

        /** Set while the last attempt to get the list has found no server. */
        private volatile @Nullable RegistryException unreachable;

        /** The attempt that asynchronous callers share; null if none is running. */
        private final AtomicReference<@Nullable CompletableFuture<List<Instance>>> shared = new AtomicReference<>();
    }

    private final ClientCore core;
    private final Calls calls;
    private final ConcurrentMap<ServiceKey, Lookup> lookups = new ConcurrentHashMap<>();

    Lookups(ClientCore core, Calls calls) {
        this.core = core;
        this.calls = calls;
    }

    /** Returns a service's instances. Each caller waits for a missing list for the whole timeout. */
    List<Instance> await(ServiceKey service) {
        List<Instance> cached = cached(service);
        return cached != null ? cached : calls.await(attempt(service, lookup(service)));
    }

    /** Returns a stage of a service's instances. */
    CompletableFuture<List<Instance>> stage(ServiceKey service) {
        List<Instance> cached = cached(service);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        Lookup lookup = lookup(service);
        RegistryException unreachable = lookup.unreachable;
        // Even a caller that fails at once starts an attempt: it finds out whether the outage has become a rejection.
        CompletableFuture<List<Instance>> shared = share(service, lookup);
        if (unreachable != null) {
            return CompletableFuture.failedFuture(calls.forCaller(unreachable));
        }
        return calls.offLoop(shared);
    }

    /** Returns what is derived from instances that a lookup has returned. */
    Selected selected(ServiceKey service, List<Instance> instances) {
        ServiceView view = core.cache().view(service);
        return view != null && view.instances() == instances ? view.selected() : new Selected(instances);
    }

    /** Returns the instances if they are known without waiting, else null. */
    private @Nullable List<Instance> cached(ServiceKey service) {
        calls.checkOpen();
        List<Instance> override = core.failover().instances(service);
        if (override != null) {
            return override;
        }
        ServiceView view = core.cache().view(service);
        if (view == null) {
            return null;
        }
        if (hasServed(service)) {
            return view.instances();
        }
        if (!view.fromServer() && !core.outage().isOn()) {
            return null;
        }
        Lookup lookup = lookup(service);
        lookup.served = true;
        Outcome.ignore(attempt(service, lookup));
        return view.instances();
    }

    /** Returns whether a caller has received a service's list. */
    boolean hasServed(ServiceKey service) {
        Lookup known = lookups.get(service);
        return known != null && known.served;
    }

    private Lookup lookup(ServiceKey service) {
        return lookups.computeIfAbsent(service, key -> new Lookup());
    }

    private CompletableFuture<List<Instance>> share(ServiceKey service, Lookup lookup) {
        CompletableFuture<List<Instance>> mine = new CompletableFuture<>();
        CompletableFuture<List<Instance>> running = lookup.shared.compareAndExchange(null, mine);
        if (running != null) {
            return running;
        }
        // Off the loop, which must not start a thread for each of many callers.
        Outcome.of(calls.stage(() -> attempt(service, lookup)), (instances, failure) -> {
            lookup.shared.set(null);
            Outcome.complete(mine, instances, failure);
        });
        return mine;
    }

    private CompletableFuture<List<Instance>> attempt(ServiceKey service, Lookup lookup) {
        return calls.start(() -> follow(service, lookup))
                .handle((nothing, failure) -> result(service, lookup, Outcome.unwrap(failure)));
    }

    /** Subscribes. A list from the disk cache ends the wait as soon as the servers prove unreachable. */
    private CompletableFuture<Void> follow(ServiceKey service, Lookup lookup) {
        CompletableFuture<Void> subscribed = Outcome.after(core.follow(this, service), (nothing, failure) -> {
            if (Failures.isRefusal(failure) && !lookup.served) {
                forget(service, lookup);
            }
        });
        ServiceView restored = core.cache().view(service);
        if (restored != null && !restored.fromServer() && !subscribed.isDone()) {
            core.outage().whenOn(() -> subscribed.cancel(false));
        }
        return subscribed;
    }

    private void forget(ServiceKey service, Lookup lookup) {
        lookups.remove(service, lookup);
        if (!lookups.containsKey(service)) {
            core.unfollow(this, service);
        }
    }

    private List<Instance> result(ServiceKey service, Lookup lookup, @Nullable Throwable failure) {
        RegistryException unreachable =
                failure instanceof RegistryException known && known.code() == ErrorCode.UNREACHABLE ? known : null;
        lookup.unreachable = unreachable;
        if (unreachable != null) {
            core.loop().execute(core.outage()::begin);
        }
        ServiceView view = core.cache().view(service);
        if (view != null && !Failures.isRefusal(failure)) {
            lookup.served = true;
            return view.instances();
        }
        if (failure != null) {
            throw new CompletionException(failure);
        }
        // A close ends the subscription without a list. That does not mean that the service has no instances.
        calls.checkOpen();
        return List.of();
    }
}
