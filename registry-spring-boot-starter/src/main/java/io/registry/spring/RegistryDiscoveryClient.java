package io.registry.spring;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Spring Cloud's view of the registry: healthy, enabled instances of the client's group. Callers may modify the lists
 * that they get. They share the instances of a service until one of them modifies an instance. In an outage, only {@link #probe} and the lookup of a service that is
 * not cached throw.
 */
public final class RegistryDiscoveryClient implements DiscoveryClient {

    private final DiscoveredInstances instances;
    private final ServiceNames services;

    RegistryDiscoveryClient(DiscoveredInstances instances, ServiceNames services) {
        this.instances = instances;
        this.services = services;
    }

    @Override
    public String description() {
        return "registry";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return new CopyOnWriteView<>(Stages.await(instances.of(serviceId)));
    }

    @Override
    public List<String> getServices() {
        return new CopyOnWriteView<>(Stages.await(services.list()));
    }

    @Override
    public void probe() {
        Stages.await(services.probe());
    }
}
