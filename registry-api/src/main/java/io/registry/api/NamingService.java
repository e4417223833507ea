package io.registry.api;

import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceInfo;
import io.registry.api.model.ServiceKey;
import io.registry.api.model.ServicePage;
import io.registry.api.select.InstanceSelector;
import io.registry.api.select.Outliers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client for one namespace of a registry.
 *
 * <p><b>Names</b>: a service has a name and a group. A name of the form {@code group@@name} overrides the group
 * argument. An empty list of clusters means all clusters.
 *
 * <p><b>Retries</b>: the client remembers ephemeral registrations, subscriptions and watches, and resends them on every
 * new connection until the application removes them. A call that times out ({@link
 * io.registry.api.error.ErrorCode#UNREACHABLE}) is still retried in the background. A call that the server rejects is
 * not.
 *
 * <p><b>Several instances of one service</b>: registering another address adds it, and deregistering removes only the
 * given address. Each change sends all of the process's instances of that service, so register hundreds of them as a
 * batch. A batch replaces this object's instances of the service.
 *
 * <p><b>Errors</b>: calls throw {@link io.registry.api.error.RegistryException}. Malformed arguments are rejected
 * before anything is sent; the message names the field, the value and the rule.
 *
 * <p><b>Threading</b>: thread-safe. Calls block until the server responds or the request times out; reads from the
 * cache do not block. An interrupted call fails at once with {@code UNREACHABLE} and keeps the interrupt flag. The
 * server may still apply it.
 *
 * <p><b>Asynchronous calls</b>: a method whose name ends in {@code Async} neither blocks nor throws. Its stage fails
 * with the exception that the blocking method would throw, after the same timeout; handlers may receive it inside a
 * {@code CompletionException}. Calls from one thread take effect in
 * order, except that those for persistent instances may overtake each other. The stage never completes on the client's event loop or on the shared listener thread, so a callback may call
 * this client. Cancelling a stage does not withdraw the call. The default implementations, for implementers that have
 * only blocking methods, run those on another thread and keep no order.
 */
public interface NamingService extends AutoCloseable {

    /** Registers an instance: adds it, or replaces what this client registered under the same address and cluster. */
    void registerInstance(String serviceName, String groupName, Instance instance);

    /** Registers an instance in the default group. */
    default void registerInstance(String serviceName, Instance instance) {
        registerInstance(serviceName, ServiceKey.DEFAULT_GROUP, instance);
    }

    /** Registers an ephemeral instance with default values in the default group. */
    default void registerInstance(String serviceName, String ip, int port) {
        registerInstance(serviceName, ServiceKey.DEFAULT_GROUP, Instance.of(ip, port));
    }

    /** Registers an ephemeral instance with default values. */
    default void registerInstance(String serviceName, String groupName, String ip, int port) {
        registerInstance(serviceName, groupName, Instance.of(ip, port));
    }

    /** Registers an ephemeral instance in a cluster of the default group. */
    default void registerInstance(String serviceName, String ip, int port, String clusterName) {
        registerInstance(serviceName, ServiceKey.DEFAULT_GROUP, ip, port, clusterName);
    }

    /** Registers an ephemeral instance in a cluster. */
    default void registerInstance(String serviceName, String groupName, String ip, int port, String clusterName) {
        registerInstance(
                serviceName,
                groupName,
                Instance.builder(ip, port).cluster(clusterName).build());
    }

    /** Registers an instance without blocking. */
    default CompletionStage<Void> registerInstanceAsync(String serviceName, String groupName, Instance instance) {
        return BlockingCalls.run(() -> registerInstance(serviceName, groupName, instance));
    }

    /**
     * Registers an instance without blocking, and fails with {@code UNREACHABLE} unless a server responds in time. An
     * ephemeral instance is then registered in the background. If the server rejects it later, it is retried and listed
     * in {@link ClientStatus#refused()}.
     *
     * @param timeout how long to wait for the response; at most 60 s
     */
    default CompletionStage<Void> registerInstanceAsync(
            String serviceName, String groupName, Instance instance, Duration timeout) {
        return BlockingCalls.within(timeout, registerInstanceAsync(serviceName, groupName, instance));
    }

    /**
     * Returns the ephemeral instance that this object has last registered under an instance's address and cluster, or null
     * if there is none. It asks no server, so it has no overrides. The default implementation returns its argument.
     */
    default @Nullable Instance getRegisteredInstance(String serviceName, String groupName, Instance instance) {
        return instance;
    }

    /** Replaces all ephemeral instances that this object registered for a service. */
    void batchRegisterInstance(String serviceName, String groupName, List<Instance> instances);

    /** Deregisters ephemeral instances of a service, ignoring those that are not registered. */
    void batchDeregisterInstance(String serviceName, String groupName, List<Instance> instances);

    /** Deregisters an instance by its address and cluster; no effect if it is not registered. */
    void deregisterInstance(String serviceName, String groupName, Instance instance);

    /** Deregisters an instance without blocking. */
    default CompletionStage<Void> deregisterInstanceAsync(String serviceName, String groupName, Instance instance) {
        return BlockingCalls.run(() -> deregisterInstance(serviceName, groupName, instance));
    }

    /**
     * Deregisters an instance and waits until all connected subscribers have acknowledged a list without it, so that
     * they no longer select it. If the server does not support this, waits for the full timeout; if no server is
     * connected, for less than a second.
     *
     * @param timeout how long to wait after the deregistration; at most 60 s
     * @return the result, including any subscribers that did not acknowledge in time
     */
    Departure deregisterAndAwait(String serviceName, String groupName, Instance instance, Duration timeout);

    /** Deregisters an instance of the default group and waits for the subscribers' acknowledgements. */
    default Departure deregisterAndAwait(String serviceName, Instance instance, Duration timeout) {
        return deregisterAndAwait(serviceName, ServiceKey.DEFAULT_GROUP, instance, timeout);
    }

    /** Deregisters an instance of the default group. */
    default void deregisterInstance(String serviceName, Instance instance) {
        deregisterInstance(serviceName, ServiceKey.DEFAULT_GROUP, instance);
    }

    /** Deregisters an ephemeral instance of the default cluster and group. */
    default void deregisterInstance(String serviceName, String ip, int port) {
        deregisterInstance(serviceName, ServiceKey.DEFAULT_GROUP, Instance.of(ip, port));
    }

    /** Deregisters an ephemeral instance of the default cluster. */
    default void deregisterInstance(String serviceName, String groupName, String ip, int port) {
        deregisterInstance(serviceName, groupName, Instance.of(ip, port));
    }

    /** Deregisters an ephemeral instance of the default group. */
    default void deregisterInstance(String serviceName, String ip, int port, String clusterName) {
        deregisterInstance(serviceName, ServiceKey.DEFAULT_GROUP, ip, port, clusterName);
    }

    /** Deregisters an ephemeral instance. */
    default void deregisterInstance(String serviceName, String groupName, String ip, int port, String clusterName) {
        deregisterInstance(
                serviceName,
                groupName,
                Instance.builder(ip, port).cluster(clusterName).build());
    }

    /**
     * Returns the enabled instances of a service, healthy or not.
     *
     * @param subscribe true to subscribe to the service and read from the cache; false to query the server
     */
    List<Instance> getAllInstances(String serviceName, String groupName, List<String> clusters, boolean subscribe);

    /** Returns the enabled instances of a service of the default group, and subscribes. */
    default List<Instance> getAllInstances(String serviceName) {
        return getAllInstances(serviceName, ServiceKey.DEFAULT_GROUP, List.of(), true);
    }

    /** Returns the enabled instances of a service, and subscribes. */
    default List<Instance> getAllInstances(String serviceName, String groupName) {
        return getAllInstances(serviceName, groupName, List.of(), true);
    }

    /** Returns the enabled instances of a service of the default group. */
    default List<Instance> getAllInstances(String serviceName, boolean subscribe) {
        return getAllInstances(serviceName, ServiceKey.DEFAULT_GROUP, List.of(), subscribe);
    }

    /** Returns the enabled instances of a service. */
    default List<Instance> getAllInstances(String serviceName, String groupName, boolean subscribe) {
        return getAllInstances(serviceName, groupName, List.of(), subscribe);
    }

    /** Returns the enabled instances in clusters of a service of the default group, and subscribes. */
    default List<Instance> getAllInstances(String serviceName, List<String> clusters) {
        return getAllInstances(serviceName, ServiceKey.DEFAULT_GROUP, clusters, true);
    }

    /** Returns the enabled instances in clusters of a service, and subscribes. */
    default List<Instance> getAllInstances(String serviceName, String groupName, List<String> clusters) {
        return getAllInstances(serviceName, groupName, clusters, true);
    }

    /** Returns the enabled instances in clusters of a service of the default group. */
    default List<Instance> getAllInstances(String serviceName, List<String> clusters, boolean subscribe) {
        return getAllInstances(serviceName, ServiceKey.DEFAULT_GROUP, clusters, subscribe);
    }

    /**
     * Returns the enabled instances of a service without blocking, and subscribes.
     *
     * <p>If the list is cached, the stage is already complete. It holds the same unmodifiable {@code List} object until
     * the service changes, so a caller can keep what it derives from the list. Concurrent first lookups share one
     * request. Once that request has timed out, further lookups fail at once until the list arrives.
     */
    default CompletionStage<List<Instance>> getAllInstancesAsync(String serviceName, String groupName) {
        return BlockingCalls.supply(() -> getAllInstances(serviceName, groupName));
    }

    /** Returns the enabled instances of a service of the default group without blocking, and subscribes. */
    default CompletionStage<List<Instance>> getAllInstancesAsync(String serviceName) {
        return getAllInstancesAsync(serviceName, ServiceKey.DEFAULT_GROUP);
    }

    /**
     * Returns the enabled instances with a positive weight and the given health.
     *
     * @param subscribe as in {@link #getAllInstances(String, String, List, boolean)}
     */
    List<Instance> selectInstances(
            String serviceName, String groupName, List<String> clusters, boolean healthy, boolean subscribe);

    /** Returns the usable or the unhealthy instances of a service of the default group, and subscribes. */
    default List<Instance> selectInstances(String serviceName, boolean healthy) {
        return selectInstances(serviceName, ServiceKey.DEFAULT_GROUP, List.of(), healthy, true);
    }

    /** Returns the usable or the unhealthy instances of a service, and subscribes. */
    default List<Instance> selectInstances(String serviceName, String groupName, boolean healthy) {
        return selectInstances(serviceName, groupName, List.of(), healthy, true);
    }

    /** Returns the usable or the unhealthy instances of a service of the default group. */
    default List<Instance> selectInstances(String serviceName, boolean healthy, boolean subscribe) {
        return selectInstances(serviceName, ServiceKey.DEFAULT_GROUP, List.of(), healthy, subscribe);
    }

    /** Returns the usable or the unhealthy instances of a service. */
    default List<Instance> selectInstances(String serviceName, String groupName, boolean healthy, boolean subscribe) {
        return selectInstances(serviceName, groupName, List.of(), healthy, subscribe);
    }

    /** Returns the usable or the unhealthy instances in clusters of a service of the default group, and subscribes. */
    default List<Instance> selectInstances(String serviceName, List<String> clusters, boolean healthy) {
        return selectInstances(serviceName, ServiceKey.DEFAULT_GROUP, clusters, healthy, true);
    }

    /** Returns the usable or the unhealthy instances in clusters of a service, and subscribes. */
    default List<Instance> selectInstances(
            String serviceName, String groupName, List<String> clusters, boolean healthy) {
        return selectInstances(serviceName, groupName, clusters, healthy, true);
    }

    /** Returns the usable or the unhealthy instances in clusters of a service of the default group. */
    default List<Instance> selectInstances(
            String serviceName, List<String> clusters, boolean healthy, boolean subscribe) {
        return selectInstances(serviceName, ServiceKey.DEFAULT_GROUP, clusters, healthy, subscribe);
    }

    /**
     * Returns the outliers of a service, to which the application reports how its calls went. Does not block. The
     * default implementation ignores all calls.
     */
    default Outliers outliers(String serviceName, String groupName) {
        return Outliers.none();
    }

    /** Returns the outliers of a service of the default group. */
    default Outliers outliers(String serviceName) {
        return outliers(serviceName, ServiceKey.DEFAULT_GROUP);
    }

    /**
     * Returns a usable instance, chosen at random in proportion to the weights. It avoids the service's {@linkplain
     * #outliers(String, String) outliers}.
     *
     * @param subscribe as in {@link #getAllInstances(String, String, List, boolean)}
     * @throws io.registry.api.error.RegistryException with {@code INSTANCE_NOT_FOUND} if there is none
     */
    Instance selectOneHealthyInstance(String serviceName, String groupName, List<String> clusters, boolean subscribe);

    /** Chooses a usable instance of a service of the default group, and subscribes. */
    default Instance selectOneHealthyInstance(String serviceName) {
        return selectOneHealthyInstance(serviceName, ServiceKey.DEFAULT_GROUP, List.of(), true);
    }

    /** Chooses a usable instance of a service, and subscribes. */
    default Instance selectOneHealthyInstance(String serviceName, String groupName) {
        return selectOneHealthyInstance(serviceName, groupName, List.of(), true);
    }

    /** Chooses a usable instance of a service of the default group. */
    default Instance selectOneHealthyInstance(String serviceName, boolean subscribe) {
        return selectOneHealthyInstance(serviceName, ServiceKey.DEFAULT_GROUP, List.of(), subscribe);
    }

    /** Chooses a usable instance of a service. */
    default Instance selectOneHealthyInstance(String serviceName, String groupName, boolean subscribe) {
        return selectOneHealthyInstance(serviceName, groupName, List.of(), subscribe);
    }

    /** Chooses a usable instance in clusters of a service of the default group, and subscribes. */
    default Instance selectOneHealthyInstance(String serviceName, List<String> clusters) {
        return selectOneHealthyInstance(serviceName, ServiceKey.DEFAULT_GROUP, clusters, true);
    }

    /** Chooses a usable instance in clusters of a service, and subscribes. */
    default Instance selectOneHealthyInstance(String serviceName, String groupName, List<String> clusters) {
        return selectOneHealthyInstance(serviceName, groupName, clusters, true);
    }

    /** Chooses a usable instance in clusters of a service of the default group. */
    default Instance selectOneHealthyInstance(String serviceName, List<String> clusters, boolean subscribe) {
        return selectOneHealthyInstance(serviceName, ServiceKey.DEFAULT_GROUP, clusters, subscribe);
    }

    /** Chooses a usable instance from the list of {@link #getAllInstancesAsync(String, String)}. */
    default CompletionStage<Instance> selectOneHealthyInstanceAsync(String serviceName, String groupName) {
        return BlockingCalls.supply(() -> selectOneHealthyInstance(serviceName, groupName));
    }

    /** Chooses a usable instance of a service of the default group without blocking, and subscribes. */
    default CompletionStage<Instance> selectOneHealthyInstanceAsync(String serviceName) {
        return selectOneHealthyInstanceAsync(serviceName, ServiceKey.DEFAULT_GROUP);
    }

    /**
     * Subscribes a listener to the instances that match a selector. Subscribing the same listener with an equal
     * selector again has no effect.
     */
    void subscribe(String serviceName, String groupName, InstanceSelector selector, ServiceListener listener);

    /** Subscribes a listener to a service of the default group. */
    default void subscribe(String serviceName, ServiceListener listener) {
        subscribe(serviceName, ServiceKey.DEFAULT_GROUP, InstanceSelector.all(), listener);
    }

    /** Subscribes a listener to a service. */
    default void subscribe(String serviceName, String groupName, ServiceListener listener) {
        subscribe(serviceName, groupName, InstanceSelector.all(), listener);
    }

    /** Subscribes a listener to clusters of a service of the default group. */
    default void subscribe(String serviceName, List<String> clusters, ServiceListener listener) {
        subscribe(serviceName, ServiceKey.DEFAULT_GROUP, InstanceSelector.clusters(clusters), listener);
    }

    /** Subscribes a listener to clusters of a service. */
    default void subscribe(String serviceName, String groupName, List<String> clusters, ServiceListener listener) {
        subscribe(serviceName, groupName, InstanceSelector.clusters(clusters), listener);
    }

    /** Subscribes a listener without blocking. Unless the server rejects it, it stays subscribed if the stage fails. */
    default CompletionStage<Void> subscribeAsync(
            String serviceName, String groupName, InstanceSelector selector, ServiceListener listener) {
        return BlockingCalls.run(() -> subscribe(serviceName, groupName, selector, listener));
    }

    /**
     * Removes a listener, if present. Removing the last listener unsubscribes from the service, unless lookups read its
     * cached list.
     */
    void unsubscribe(String serviceName, String groupName, InstanceSelector selector, ServiceListener listener);

    /** Removes a listener without blocking. */
    default CompletionStage<Void> unsubscribeAsync(
            String serviceName, String groupName, InstanceSelector selector, ServiceListener listener) {
        return BlockingCalls.run(() -> unsubscribe(serviceName, groupName, selector, listener));
    }

    /** Ends a subscription to a service of the default group. */
    default void unsubscribe(String serviceName, ServiceListener listener) {
        unsubscribe(serviceName, ServiceKey.DEFAULT_GROUP, InstanceSelector.all(), listener);
    }

    /** Ends a subscription to a service. */
    default void unsubscribe(String serviceName, String groupName, ServiceListener listener) {
        unsubscribe(serviceName, groupName, InstanceSelector.all(), listener);
    }

    /** Ends a subscription to clusters of a service of the default group. */
    default void unsubscribe(String serviceName, List<String> clusters, ServiceListener listener) {
        unsubscribe(serviceName, ServiceKey.DEFAULT_GROUP, InstanceSelector.clusters(clusters), listener);
    }

    /** Ends a subscription to clusters of a service. */
    default void unsubscribe(String serviceName, String groupName, List<String> clusters, ServiceListener listener) {
        unsubscribe(serviceName, groupName, InstanceSelector.clusters(clusters), listener);
    }

    /**
     * Notifies a watcher when matching services appear or disappear. In a pattern, {@code *} is a wildcard at the
     * start, at the end, or alone.
     *
     * @return completes with the matching services after the initial sync; fails if the server rejects the watch
     */
    CompletableFuture<Set<ServiceKey>> fuzzyWatch(String servicePattern, String groupPattern, FuzzyWatcher watcher);

    /** Watches all services of the matching groups. */
    default CompletableFuture<Set<ServiceKey>> fuzzyWatch(String groupPattern, FuzzyWatcher watcher) {
        return fuzzyWatch("*", groupPattern, watcher);
    }

    /** Ends a watch; no effect if there is none. */
    void cancelFuzzyWatch(String servicePattern, String groupPattern, FuzzyWatcher watcher);

    /** Ends a watch of all services of the groups that match. */
    default void cancelFuzzyWatch(String groupPattern, FuzzyWatcher watcher) {
        cancelFuzzyWatch("*", groupPattern, watcher);
    }

    /**
     * Returns a page of the services of a group.
     *
     * @param pageNo counts from 1
     * @param pageSize how many names a page has, at least 1
     */
    ServicePage getServicesOfServer(int pageNo, int pageSize, String groupName);

    /** Returns a page of the services of the default group. */
    default ServicePage getServicesOfServer(int pageNo, int pageSize) {
        return getServicesOfServer(pageNo, pageSize, ServiceKey.DEFAULT_GROUP);
    }

    /** Returns a page of the services of a group without blocking. */
    default CompletionStage<ServicePage> getServicesOfServerAsync(int pageNo, int pageSize, String groupName) {
        return BlockingCalls.supply(() -> getServicesOfServer(pageNo, pageSize, groupName));
    }

    /** Returns the cached state of the services that this object's listeners subscribe to. */
    List<ServiceInfo> getSubscribeServices();

    /**
     * Returns the services whose instances can be looked up without a server: those with at least one instance in
     * memory, in the loaded disk cache or in an active failover file. Does not block.
     */
    default Set<ServiceKey> getCachedServices() {
        return getSubscribeServices().stream()
                .filter(info -> !info.instances().isEmpty())
                .map(ServiceInfo::service)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns {@code UP} if a server answers, else {@code DOWN}. */
    String getServerStatus();

    /** Returns this client's status. Does not block, and works after {@link #close}. */
    ClientStatus status();

    /**
     * Says which servers cannot be reached, and why. Empty while a server is connected, and always over HTTP. Does not
     * block.
     */
    default String connectionFailure() {
        return "";
    }

    /** Returns the id of the client's namespace. Does not block. The default implementation returns an empty text. */
    default String namespace() {
        return "";
    }

    /** Returns this client's metrics. Does not block, and works after {@link #close}. */
    ClientFigures figures();

    /** As {@link #close()}. */
    default void shutDown() {
        close();
    }

    /**
     * Deregisters this object's ephemeral instances and ends its subscriptions and watches. The shared connection and
     * threads close with their last user. Takes less than a second, even if no server responds. Idempotent; other calls
     * fail afterwards.
     */
    @Override
    void close();
}
