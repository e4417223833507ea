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
import io.registry.api.select.Outliers;
import io.registry.api.select.WeightedChoice;
import io.registry.client.cache.Selected;
import io.registry.client.cache.ServiceView;
import io.registry.client.redo.Failures;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import io.registry.proto.payload.AwaitSubscribersRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates each call and turns it into a task for the loop. A blocking method and its asynchronous twin start the same
 * call, and differ only in how {@link Calls} returns the result.
 *
 * <p><b>Threading</b>: any thread.
 */
final class DefaultNamingService implements NamingService {

    /** How long a close waits for its deregistrations. */
    private static final Duration LEAVE_MAX = Duration.ofMillis(500);

    private static final Duration TIMEOUT_MAX = Duration.ofMillis(AwaitSubscribersRequest.TIMEOUT_MILLIS_MAX);

    private final ClientOptions options;
    private final SharedCores cores;
    private final ClientCore core;
    private final Calls calls;
    private final Lookups lookups;

    DefaultNamingService(ClientOptions options, SharedCores cores) {
        this.options = options;
        this.cores = cores;
        this.core = cores.acquire(options);
        this.calls = new Calls(core, "naming service");
        this.lookups = new Lookups(core, calls);
    }

    @Override
    public void registerInstance(String serviceName, String groupName, Instance instance) {
        calls.await(register(service(serviceName, groupName), instance, calls::start));
    }

    @Override
    public CompletionStage<Void> registerInstanceAsync(String serviceName, String groupName, Instance instance) {
        return calls.stage(() -> register(service(serviceName, groupName), instance, calls::start));
    }

    @Override
    public CompletionStage<Void> registerInstanceAsync(
            String serviceName, String groupName, Instance instance, Duration timeout) {
        return calls.stage(() -> {
            RequestValidator.timeout("timeout", timeout, TIMEOUT_MAX);
            return register(service(serviceName, groupName), instance, task -> calls.startWithin(task, timeout));
        });
    }

    private CompletableFuture<Void> register(
            ServiceKey service,
            Instance instance,
            Function<Supplier<CompletableFuture<Void>>, CompletableFuture<Void>> start) {
        Instance checked = RequestValidator.registrable(options.labels().locate(instance));
        return checked.ephemeral()
                ? start.apply(() -> core.proxy().register(this, service, checked))
                : persistent(start.apply(() -> core.proxy().registerPersistent(service, checked)));
    }

    /** Nothing retries a persistent write, so it goes on until its timeout even if its caller is interrupted. */
    private static CompletableFuture<Void> persistent(CompletableFuture<Void> write) {
        return write.copy();
    }

    @Override
    public @Nullable Instance getRegisteredInstance(String serviceName, String groupName, Instance instance) {
        ServiceKey service = service(serviceName, groupName);
        InstanceKey key = RequestValidator.key(instance);
        return calls.await(calls.start(
                        () -> CompletableFuture.completedFuture(core.proxy().registered(this, service, key))))
                .orElse(null);
    }

    @Override
    public void batchRegisterInstance(String serviceName, String groupName, List<Instance> instances) {
        ServiceKey service = service(serviceName, groupName);
        List<Instance> checked = RequestValidator.batch(
                instances.stream().map(options.labels()::locate).toList());
        calls.await(calls.start(() -> core.proxy().registerBatch(this, service, checked)));
    }

    @Override
    public void batchDeregisterInstance(String serviceName, String groupName, List<Instance> instances) {
        calls.await(deregisterEphemeral(service(serviceName, groupName), instances));
    }

    @Override
    public void deregisterInstance(String serviceName, String groupName, Instance instance) {
        calls.await(deregister(service(serviceName, groupName), instance));
    }

    @Override
    public CompletionStage<Void> deregisterInstanceAsync(String serviceName, String groupName, Instance instance) {
        return calls.stage(() -> deregister(service(serviceName, groupName), instance));
    }

    private CompletableFuture<Void> deregister(ServiceKey service, Instance instance) {
        if (instance.ephemeral()) {
            return deregisterEphemeral(service, List.of(instance));
        }
        Instance checked = RequestValidator.instance(instance);
        return persistent(calls.start(() -> core.proxy().deregisterPersistent(service, checked)));
    }

    private CompletableFuture<Void> deregisterEphemeral(ServiceKey service, List<Instance> instances) {
        List<InstanceKey> keys = instances.stream().map(RequestValidator::key).toList();
        return calls.start(() -> core.proxy().deregister(this, service, keys));
    }

    @Override
    public Departure deregisterAndAwait(String serviceName, String groupName, Instance instance, Duration timeout) {
        ServiceKey service = service(serviceName, groupName);
        RequestValidator.timeout("timeout", timeout, TIMEOUT_MAX);
        calls.await(deregister(service, instance));
        Duration max = timeout.plus(core.callMax());
        return calls.await(calls.start(() -> core.proxy().awaitSubscribers(service, instance, timeout), max), max);
    }

    @Override
    public List<Instance> getAllInstances(
            String serviceName, String groupName, List<String> clusters, boolean subscribe) {
        return selected(service(serviceName, groupName), clusters, subscribe).instances();
    }

    @Override
    public CompletionStage<List<Instance>> getAllInstancesAsync(String serviceName, String groupName) {
        try {
            return lookups.stage(service(serviceName, groupName));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public List<Instance> selectInstances(
            String serviceName, String groupName, List<String> clusters, boolean healthy, boolean subscribe) {
        Selected selected = selected(service(serviceName, groupName), clusters, subscribe);
        return healthy
                ? selected.healthy()
                : selected.instances().stream()
                        .filter(instance -> !instance.healthy() && instance.enabled() && instance.weight() > 0)
                        .toList();
    }

    @Override
    public Instance selectOneHealthyInstance(
            String serviceName, String groupName, List<String> clusters, boolean subscribe) {
        ServiceKey service = service(serviceName, groupName);
        return choose(service, clusters, selected(service, clusters, subscribe));
    }

    @Override
    public CompletionStage<Instance> selectOneHealthyInstanceAsync(String serviceName, String groupName) {
        return getAllInstancesAsync(serviceName, groupName).thenApply(instances -> {
            ServiceKey service = service(serviceName, groupName);
            return choose(service, List.of(), lookups.selected(service, instances));
        });
    }

    private Instance choose(ServiceKey service, List<String> clusters, Selected selected) {
        WeightedChoice choice = selected.choice();
        if (choice.size() == 0) {
            throw new RegistryException(
                    ErrorCode.INSTANCE_NOT_FOUND,
                    "no healthy instance of " + service.groupedName()
                            + (clusters.isEmpty() ? "" : " in clusters " + clusters) + " in namespace "
                            + service.namespace());
        }
        if (!core.avoided().any()) {
            return draw(choice);
        }
        return selected.outliers(() -> core.avoided().of(service))
                .choose(selected.healthy(), () -> draw(choice), Instance::address, Instance::weight);
    }

    private Instance draw(WeightedChoice choice) {
        return Objects.requireNonNull(choice.choose(core.loop().random()));
    }

    @Override
    public Outliers outliers(String serviceName, String groupName) {
        ServiceKey service = service(serviceName, groupName);
        return options.avoidOutliers() ? core.avoided().of(service) : Outliers.none();
    }

    private Selected selected(ServiceKey service, List<String> clusters, boolean subscribe) {
        List<Instance> all = subscribe ? lookups.await(service) : query(service);
        return lookups.selected(service, all).inClusters(clusters);
    }

    private List<Instance> query(ServiceKey service) {
        List<Instance> override = core.failover().instances(service);
        return override != null
                ? override
                : calls.await(calls.start(() -> core.proxy().query(service)))
                        .hosts()
                        .instances();
    }

    @Override
    public void subscribe(String serviceName, String groupName, InstanceSelector selector, ServiceListener listener) {
        calls.await(addListener(service(serviceName, groupName), selector, listener));
    }

    @Override
    public CompletionStage<Void> subscribeAsync(
            String serviceName, String groupName, InstanceSelector selector, ServiceListener listener) {
        return calls.stage(() -> addListener(service(serviceName, groupName), selector, listener));
    }

    private CompletableFuture<Void> addListener(
            ServiceKey service, InstanceSelector selector, ServiceListener listener) {
        Executor executor = listener.executor();
        return Outcome.after(calls.start(() -> follow(service, selector, listener, executor)), (nothing, failure) -> {
            if (failure instanceof RegistryException known && known.code() == ErrorCode.UNREACHABLE) {
                core.loop().execute(core.outage()::begin);
            }
        });
    }

    private CompletableFuture<Void> follow(
            ServiceKey service, InstanceSelector selector, ServiceListener listener, @Nullable Executor executor) {
        ServiceView view = core.cache().view(service);
        // A list that lookups return is in use, so a listener must hear when it is replaced.
        boolean withheld = view != null && !view.fromServer() && !lookups.hasServed(service);
        List<Instance> known = view == null || withheld ? null : view.instances();
        boolean added = core.notifier().add(this, service, selector, listener, executor, known);
        ClientLoop.Timer waiting = withheld ? core.outage().whenOn(() -> offerFromDisk(service)) : () -> {};
        return Outcome.after(core.follow(this, service), (nothing, failure) -> {
            waiting.cancel();
            if (!Failures.isRefusal(failure)) {
                offerFromDisk(service);
            } else if (added) {
                // Keep an earlier subscription of this listener: its caller was not told of a rejection.
                dropListener(service, selector, listener);
            }
        });
    }

    /** A list from disk may have only providers that have stopped, so listeners get it only if no server answers. */
    private void offerFromDisk(ServiceKey service) {
        ServiceView view = core.cache().view(service);
        if (view != null && !view.fromServer()) {
            core.notifier().changed(service, view.instances());
        }
    }

    @Override
    public void unsubscribe(String serviceName, String groupName, InstanceSelector selector, ServiceListener listener) {
        calls.await(removeListener(service(serviceName, groupName), selector, listener));
    }

    @Override
    public CompletionStage<Void> unsubscribeAsync(
            String serviceName, String groupName, InstanceSelector selector, ServiceListener listener) {
        return calls.stage(() -> removeListener(service(serviceName, groupName), selector, listener));
    }

    private CompletableFuture<Void> removeListener(
            ServiceKey service, InstanceSelector selector, ServiceListener listener) {
        return calls.start(() -> {
            dropListener(service, selector, listener);
            return CompletableFuture.completedFuture(null);
        });
    }

    private void dropListener(ServiceKey service, InstanceSelector selector, ServiceListener listener) {
        if (core.notifier().remove(this, service, selector, listener)) {
            core.unfollow(this, service);
        }
    }

    @Override
    public CompletableFuture<Set<ServiceKey>> fuzzyWatch(
            String servicePattern, String groupPattern, FuzzyWatcher watcher) {
        calls.checkOpen();
        RequestValidator.pattern("servicePattern", servicePattern);
        RequestValidator.pattern("groupPattern", groupPattern);
        if (!core.overGrpc()) {
            return CompletableFuture.failedFuture(
                    new RegistryException(ErrorCode.UNSUPPORTED, "fuzzy watches need the transport grpc"));
        }
        return calls.stage(() -> {
            Executor executor = watcher.executor();
            return calls.startUntimed(
                    () -> core.watches().watch(this, servicePattern, groupPattern, watcher, executor));
        });
    }

    @Override
    public void cancelFuzzyWatch(String servicePattern, String groupPattern, FuzzyWatcher watcher) {
        calls.await(calls.start(() -> {
            core.watches().cancel(this, servicePattern, groupPattern, watcher);
            return CompletableFuture.completedFuture(null);
        }));
    }

    @Override
    public ServicePage getServicesOfServer(int pageNo, int pageSize, String groupName) {
        return calls.await(services(pageNo, pageSize, groupName));
    }

    @Override
    public CompletionStage<ServicePage> getServicesOfServerAsync(int pageNo, int pageSize, String groupName) {
        return calls.stage(() -> services(pageNo, pageSize, groupName));
    }

    private CompletableFuture<ServicePage> services(int pageNo, int pageSize, String groupName) {
        RequestValidator.page(pageNo, pageSize);
        String group = RequestValidator.group(groupName);
        return calls.start(() -> core.proxy().services(pageNo, pageSize, group));
    }

    @Override
    public List<ServiceInfo> getSubscribeServices() {
        return calls.await(calls.start(() -> CompletableFuture.completedFuture(core.notifier().services(this).stream()
                .map(service -> {
                    ServiceView view = core.cache().view(service);
                    return view == null ? ServiceInfo.unknown(service) : view.info();
                })
                .toList())));
    }

    @Override
    public Set<ServiceKey> getCachedServices() {
        calls.checkOpen();
        Map<ServiceKey, List<Instance>> lists = new HashMap<>();
        core.cache().views().forEach(view -> lists.put(view.info().service(), view.instances()));
        lists.putAll(core.failover().all());
        lists.values().removeIf(List::isEmpty);
        return Set.copyOf(lists.keySet());
    }

    @Override
    public String getServerStatus() {
        return calls.await(calls.start(() -> core.proxy().up())) ? "UP" : "DOWN";
    }

    @Override
    public ClientStatus status() {
        return calls.isClosed()
                ? new ClientStatus(ClientStatus.State.CLOSED, "", 0, 0, 0, 0, Map.of())
                : core.status(this);
    }

    @Override
    public String namespace() {
        return options.namespace();
    }

    @Override
    public String connectionFailure() {
        return calls.isClosed() ? "" : core.connectionFailure();
    }

    @Override
    public ClientFigures figures() {
        return core.figures();
    }

    @Override
    public void close() {
        if (calls.close(this::leave, LEAVE_MAX)) {
            cores.release(options);
        }
    }

    private CompletableFuture<Void> leave() {
        core.notifier().removeAll(this);
        core.watches().cancelAll(this);
        CompletableFuture<Void> withdrawn = core.proxy().withdraw(this);
        core.unfollowAll(this);
        core.unfollowAll(lookups);
        return withdrawn;
    }

    private ServiceKey service(String serviceName, String groupName) {
        return RequestValidator.service(options.namespace(), serviceName, groupName);
    }
}
