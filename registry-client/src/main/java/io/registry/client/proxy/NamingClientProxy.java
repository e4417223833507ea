package io.registry.client.proxy;

import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.api.model.ServicePage;
import io.registry.proto.payload.WireService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The naming operations, independent of transport. An owner is one of the naming services that share the proxy; the
 * server receives the union of their registrations.
 *
 * <p>Futures fail with {@link io.registry.api.error.RegistryException}.
 *
 * <p><b>Threading</b>: called and completed on the client loop.
 */
public interface NamingClientProxy {

    /** The counts of desired and of acknowledged registrations and subscriptions. */
    record Standing(
            int registrations, int registered, int subscriptions, int subscribed, Map<String, String> refused) {}

    /** Adds an ephemeral instance to the owner's registrations. */
    CompletableFuture<Void> register(Object owner, ServiceKey service, Instance instance);

    /** Replaces the owner's ephemeral instances of the service. */
    CompletableFuture<Void> registerBatch(Object owner, ServiceKey service, List<Instance> instances);

    /** Returns what the owner wants to be registered under a key. */
    Optional<Instance> registered(Object owner, ServiceKey service, InstanceKey instance);

    /** Deregisters ephemeral instances of the owner. */
    CompletableFuture<Void> deregister(Object owner, ServiceKey service, List<InstanceKey> instances);

    /**
     * Waits until all subscribers have acknowledged the service's current state, which must lack the address of {@code left}.
     *
     * @return {@link Departure#UNCERTAIN} after the timeout if the server does not support this
     */
    CompletableFuture<Departure> awaitSubscribers(ServiceKey service, Instance left, Duration timeout);

    CompletableFuture<Void> registerPersistent(ServiceKey service, Instance instance);

    CompletableFuture<Void> deregisterPersistent(ServiceKey service, Instance instance);

    CompletableFuture<Void> subscribe(ServiceKey service);

    CompletableFuture<Void> unsubscribe(ServiceKey service);

    CompletableFuture<WireService> query(ServiceKey service);

    CompletableFuture<ServicePage> services(int pageNo, int pageSize, String group);

    /** Deregisters all of an owner's ephemeral instances. */
    CompletableFuture<Void> withdraw(Object owner);

    /** Checks whether a server is reachable. */
    CompletableFuture<Boolean> up();

    /** Returns the counts of one owner's registrations, and of all subscriptions. Thread-safe. */
    Standing standing(Object owner);
}
