package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServicePage;
import io.registry.api.select.InstanceSelector;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the client's asynchronous calls. A mock in an application's test does not run their default implementations,
 * and answers with null or a stage of null. It then gets the blocking call, which the test may have stubbed.
 */
final class AsyncCalls {

    private AsyncCalls() {}

    /** The result includes at least the usable instances. */
    static CompletionStage<List<Instance>> instances(NamingService naming, String service, String group) {
        return query(naming.getAllInstancesAsync(service, group), () -> naming.selectInstances(service, group, true));
    }

    static CompletionStage<ServicePage> services(NamingService naming, int page, int size, String group) {
        return query(
                naming.getServicesOfServerAsync(page, size, group),
                () -> naming.getServicesOfServer(page, size, group));
    }

    static CompletionStage<Void> subscribe(
            NamingService naming, String service, String group, ServiceListener listener) {
        return change(
                naming.subscribeAsync(service, group, InstanceSelector.all(), listener),
                () -> naming.subscribe(service, group, listener));
    }

    static CompletionStage<Void> register(NamingService naming, String service, String group, Instance instance) {
        return change(
                naming.registerInstanceAsync(service, group, instance),
                () -> naming.registerInstance(service, group, instance));
    }

    static CompletionStage<Void> register(
            NamingService naming, String service, String group, Instance instance, Duration timeout) {
        return change(
                naming.registerInstanceAsync(service, group, instance, timeout),
                () -> naming.registerInstance(service, group, instance));
    }

    static CompletionStage<Void> deregister(NamingService naming, String service, String group, Instance instance) {
        return change(
                naming.deregisterInstanceAsync(service, group, instance),
                () -> naming.deregisterInstance(service, group, instance));
    }

    private static <T> CompletionStage<T> query(@Nullable CompletionStage<T> stage, Supplier<T> blocking) {
        return stage == null
                ? CompletableFuture.supplyAsync(blocking, Runnable::run)
                : stage.thenApply(result -> result == null ? blocking.get() : result);
    }

    private static CompletionStage<Void> change(@Nullable CompletionStage<Void> stage, Runnable blocking) {
        return stage == null ? CompletableFuture.runAsync(blocking, Runnable::run) : stage;
    }
}
