package io.registry.spring;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The reactive {@link RegistryDiscoveryClient}. It emits cached instances on the subscribing thread, and holds no
 * thread while it waits for the registry.
 */
public final class RegistryReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    private static final Logger log = LoggerFactory.getLogger(RegistryReactiveDiscoveryClient.class);

    /** Bounds the memory of what has been logged. */
    private static final int REPORTED_MAX = 1000;

    private final DiscoveredInstances instances;
    private final ServiceNames services;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    RegistryReactiveDiscoveryClient(DiscoveredInstances instances, ServiceNames services) {
        this.instances = instances;
        this.services = services;
    }

    @Override
    public String description() {
        return "registry";
    }

    /** A service that exceeds a limit has no instances here: one error would cost a gateway all its routes. */
    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Flux.defer(() -> elements(instances.of(serviceId)))
                .onErrorResume(failure -> skipIfOverLimit(serviceId, failure));
    }

    @Override
    public Flux<String> getServices() {
        return Flux.defer(() -> elements(services.list()));
    }

    @Override
    public Mono<Void> reactiveProbe() {
        return Mono.fromFuture(services::probe, true).then();
    }

    private static <T> Flux<T> elements(CompletableFuture<List<T>> list) {
        return list.isDone() && !list.isCompletedExceptionally()
                ? Flux.fromIterable(list.join())
                : Mono.fromFuture(list, true).flatMapIterable(all -> all);
    }

    private Flux<ServiceInstance> skipIfOverLimit(String service, Throwable failure) {
        if (!(failure instanceof RegistryException known && known.code() == ErrorCode.OVER_LIMIT)) {
            return Flux.error(failure);
        }
        if (reported.size() >= REPORTED_MAX) {
            reported.clear();
        }
        if (reported.add(service)) {
            log.error("lookup rejected, reporting no instances: service={} cause={}", service, known.getMessage());
        }
        return Flux.empty();
    }
}
