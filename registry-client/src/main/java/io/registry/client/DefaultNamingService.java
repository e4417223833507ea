package io.registry.client;

import io.registry.api.ClientFigures;
import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceInfo;
import io.registry.api.model.ServiceKey;
import io.registry.api.model.ServicePage;
import io.registry.api.select.InstanceSelector;
import io.registry.api.select.WeightedChoice;
import io.registry.client.cache.ServiceView;
import io.registry.client.redo.Failures;
import io.registry.client.runtime.Outcome;
import io.registry.proto.payload.AwaitSubscribersRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Validates each call, runs it on the loop and waits for the result. Reads of subscribed services come from the cache,
 * on the calling thread.
 *
 * <p><b>Threading</b>: any thread.
 */
final class DefaultNamingService implements NamingService {

    /** How long a close waits for its deregistrations. */
    private static final Duration LEAVE_MAX = Duration.ofMillis(500);

    private final ClientOptions options;
    private final SharedCores cores;
    private final NamingCore core;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** The subscribed services. Concurrent because application threads read it. */
    private final Set<ServiceKey> followed = ConcurrentHashMap.newKeySet();

    DefaultNamingService(ClientOptions options, SharedCores cores) {
        this.options = options;
        this.cores = cores;
        this.core = cores.acquire(options);
    }

    @Override
    public void registerInstance(String serviceName, String groupName, Instance instance) {
        ServiceKey service = service(serviceName, groupName);
        Instance checked = RequestValidator.registrable(instance);
        await(() -> checked.ephemeral()
                ? core.proxy().register(this, service, checked)
                : core.proxy().registerPersistent(service, checked));
    }

    @Override
    public void batchRegisterInstance(String serviceName, String groupName, List<Instance> instances) {
        ServiceKey service = service(serviceName, groupName);
        List<Instance> checked = RequestValidator.batch(instances);
        await(() -> core.proxy().registerBatch(this, service, checked));
    }

    @Override
    public void batchDeregisterInstance(String serviceName, String groupName, List<Instance> instances) {
        ServiceKey service = service(serviceName, groupName);
        List<InstanceKey> keys = instances.stream().map(Instance::key).toList();
        await(() -> core.proxy().deregister(this, service, keys));
    }

    @Override
    public void deregisterInstance(String serviceName, String groupName, Instance instance) {
        ServiceKey service = service(serviceName, groupName);
        if (instance.ephemeral()) {
            await(() -> core.proxy().deregister(this, service, List.of(instance.key())));
        } else {
            Instance checked = RequestValidator.instance(instance);
            await(() -> core.proxy().deregisterPersistent(service, checked));
        }
    }

    @Override
    public Departure deregisterAndAwait(String serviceName, String groupName, Instance instance, Duration timeout) {
        ServiceKey service = service(serviceName, groupName);
        RequestValidator.timeout("timeout", timeout, Duration.ofMillis(AwaitSubscribersRequest.TIMEOUT_MILLIS_MAX));
        deregisterInstance(serviceName, groupName, instance);
        return await(() -> core.proxy().awaitSubscribers(service, timeout), timeout.plus(core.callMax()));
    }

    @Override
    public List<Instance> getAllInstances(
            String serviceName, String groupName, List<String> clusters, boolean subscribe) {
        List<Instance> all = instances(service(serviceName, groupName), subscribe);
        return clusters.isEmpty() ? all : InstanceSelector.clusters(clusters).select(all);
    }

    @Override
    public List<Instance> selectInstances(
            String serviceName, String groupName, List<String> clusters, boolean healthy, boolean subscribe) {
        return getAllInstances(serviceName, groupName, clusters, subscribe).stream()
                .filter(instance -> instance.healthy() == healthy && instance.enabled() && instance.weight() > 0)
                .toList();
    }

    @Override
    public Instance selectOneHealthyInstance(
            String serviceName, String groupName, List<String> clusters, boolean subscribe) {
        ServiceKey service = service(serviceName, groupName);
        Instance chosen =
                choice(service, clusters, subscribe).choose(core.loop().random());
        if (chosen == null) {
            throw new RegistryException(
                    ErrorCode.INSTANCE_NOT_FOUND,
                    "no healthy instance of " + service.groupedName() + " in " + clusters);
        }
        return chosen;
    }

    private WeightedChoice choice(ServiceKey service, List<String> clusters, boolean subscribe) {
        if (clusters.isEmpty() && subscribe && followed.contains(service)) {
            ServiceView view = core.cache().view(service);
            if (view != null && core.failover().instances(service) == null) {
                return view.choice();
            }
        }
        List<Instance> all = instances(service, subscribe);
        return WeightedChoice.among(
                clusters.isEmpty() ? all : InstanceSelector.clusters(clusters).select(all));
    }

    private List<Instance> instances(ServiceKey service, boolean subscribe) {
        List<Instance> override = core.failover().instances(service);
        if (override != null) {
            return override;
        }
        if (!subscribe) {
            return await(() -> core.proxy().query(service)).hosts().instances();
        }
        if (followed.contains(service)) {
            ServiceView view = core.cache().view(service);
            if (view != null) {
                return view.instances();
            }
        }
        try {
            await(() -> follow(service));
        } catch (RegistryException e) {
            ServiceView known = core.cache().view(service);
            if (e.code() == ErrorCode.UNREACHABLE && known != null) {
                return known.instances();
            }
            throw e;
        }
        ServiceView view = core.cache().view(service);
        return view == null ? List.of() : view.instances();
    }

    private CompletableFuture<Void> follow(ServiceKey service) {
        boolean begins = followed.add(service);
        CompletableFuture<Void> done = core.follow(this, service);
        Outcome.of(done, (nothing, failure) -> {
            // Keep an earlier subscription: other callers depend on it.
            if (begins && Failures.isRefusal(failure)) {
                unfollow(service);
            }
        });
        return done;
    }

    private void unfollow(ServiceKey service) {
        followed.remove(service);
        Outcome.of(core.unfollow(this, service), (nothing, failure) -> {
            // A failure is retried, or the subscription ends with the connection.
        });
    }

    @Override
    public void subscribe(String serviceName, String groupName, InstanceSelector selector, ServiceListener listener) {
        ServiceKey service = service(serviceName, groupName);
        await(() -> {
            ServiceView known = core.cache().view(service);
            boolean added =
                    core.notifier().add(this, service, selector, listener, known == null ? null : known.instances());
            CompletableFuture<Void> done = follow(service);
            Outcome.of(done, (nothing, failure) -> {
                if (added && Failures.isRefusal(failure)) {
                    core.notifier().remove(this, service, selector, listener);
                }
            });
            return done;
        });
    }

    @Override
    public void unsubscribe(String serviceName, String groupName, InstanceSelector selector, ServiceListener listener) {
        ServiceKey service = service(serviceName, groupName);
        await(() -> {
            if (core.notifier().remove(this, service, selector, listener)) {
                unfollow(service);
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<Set<ServiceKey>> fuzzyWatch(
            String servicePattern, String groupPattern, FuzzyWatcher watcher) {
        checkOpen();
        RequestValidator.pattern("servicePattern", servicePattern);
        RequestValidator.pattern("groupPattern", groupPattern);
        if (!core.overGrpc()) {
            return CompletableFuture.failedFuture(
                    new RegistryException(ErrorCode.UNSUPPORTED, "fuzzy watches need the transport grpc"));
        }
        // Application callbacks must not run on the loop, nor on the listener thread, which may wait for this result.
        return core.loop()
                .call(() -> core.watches().watch(this, servicePattern, groupPattern, watcher))
                .thenApplyAsync(Function.identity(), core.apart());
    }

    @Override
    public void cancelFuzzyWatch(String servicePattern, String groupPattern, FuzzyWatcher watcher) {
        await(() -> {
            core.watches().cancel(this, servicePattern, groupPattern, watcher);
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public ServicePage getServicesOfServer(int pageNo, int pageSize, String groupName) {
        RequestValidator.page(pageNo, pageSize);
        String group = RequestValidator.group(groupName);
        return await(() -> core.proxy().services(pageNo, pageSize, group));
    }

    @Override
    public List<ServiceInfo> getSubscribeServices() {
        return await(() -> CompletableFuture.completedFuture(core.notifier().services(this).stream()
                .map(service -> {
                    ServiceView view = core.cache().view(service);
                    return view == null ? ServiceInfo.unknown(service) : view.info();
                })
                .toList()));
    }

    @Override
    public String getServerStatus() {
        return await(() -> core.proxy().up()) ? "UP" : "DOWN";
    }

    @Override
    public ClientStatus status() {
        if (closed.get()) {
            return new ClientStatus(ClientStatus.State.CLOSED, "", 0, 0, 0, 0, java.util.Map.of());
        }
        return await(() -> CompletableFuture.completedFuture(core.status(this)));
    }

    @Override
    public ClientFigures figures() {
        return core.figures();
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture<Void> left = core.loop().call(() -> {
            core.notifier().removeAll(this);
            core.watches().cancelAll(this);
            CompletableFuture<Void> withdrawn = core.proxy().withdraw(this);
            core.unfollowAll(this);
            return withdrawn;
        });
        try {
            core.loop().await(left, LEAVE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The server removes the registrations when the connection closes.
        }
        followed.clear();
        cores.release(options);
    }

    private ServiceKey service(String serviceName, String groupName) {
        return RequestValidator.service(options.namespace(), serviceName, groupName);
    }

    private void checkOpen() {
        if (closed.get()) {
            throw new RegistryException(ErrorCode.ILLEGAL_STATE, "this naming service was closed");
        }
    }

    private <T> T await(Supplier<CompletableFuture<T>> task) {
        return await(task, core.callMax());
    }

    private <T> T await(Supplier<CompletableFuture<T>> task, Duration max) {
        checkOpen();
        if (core.loop().inLoop()) {
            throw new RegistryException(ErrorCode.ILLEGAL_STATE, "blocking call on the client's event loop");
        }
        CompletableFuture<T> result = core.loop().call(task);
        try {
            return core.loop().await(result, max);
        } catch (TimeoutException e) {
            result.cancel(false);
            throw new RegistryException(
                    ErrorCode.UNREACHABLE,
                    "no server has answered within " + max.toMillis() + " ms, servers: " + options.servers()
                            + core.trouble());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RegistryException known) {
                // Rethrow with the caller's stack trace: the original was created on the loop and may be shared.
                throw new RegistryException(known.code(), known.getMessage());
            }
            throw new RegistryException(ErrorCode.INTERNAL, String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.UNREACHABLE, "interrupted while waiting for a server");
        }
    }
}
