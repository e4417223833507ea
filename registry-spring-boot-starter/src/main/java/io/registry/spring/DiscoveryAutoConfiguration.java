package io.registry.spring;

import io.registry.api.NamingService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;

/** The clients of Spring Cloud Commons, if that is on the class path. */
@AutoConfiguration(
        after = {RegistryClientAutoConfiguration.class, RegistrationAutoConfiguration.class},
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClientAutoConfiguration"
        })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean(NamingService.class)
@ConditionalOnDiscoveryEnabled
public class DiscoveryAutoConfiguration {

    @Bean
    Heartbeat registryHeartbeat(
            NamingService naming, RegistryClientProperties settings, ApplicationEventPublisher events) {
        return new Heartbeat(naming, settings.group(), events);
    }

    @Bean
    DiscoveredInstances registryDiscoveredInstances(
            NamingService naming, RegistryClientProperties settings, Heartbeat heartbeat) {
        return new DiscoveredInstances(naming, settings.group(), heartbeat);
    }

    @Bean
    ServiceNames registryServiceNames(NamingService naming, RegistryClientProperties settings, Heartbeat heartbeat) {
        return new ServiceNames(naming, settings.group(), heartbeat);
    }

    /** Like the next bean, it yields to that of another registry's starter, even if that is defined later. */
    @Bean
    @Fallback
    @ConditionalOnBean(Registration.class)
    @ConditionalOnMissingBean(org.springframework.cloud.client.serviceregistry.Registration.class)
    OwnInstance registryOwnInstance(Registration registration) {
        return new OwnInstance(registration);
    }

    @Bean
    @Fallback
    @ConditionalOnMissingBean(ServiceRegistry.class)
    RegistryServiceRegistry registryServiceRegistry(
            NamingService naming, RegistryClientProperties settings, ObjectProvider<Registration> own) {
        return new RegistryServiceRegistry(naming, settings.group(), own.getIfAvailable());
    }

    /** For applications with Spring Cloud LoadBalancer. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LoadBalancerClients.class)
    @LoadBalancerClients(defaultConfiguration = BalancerReplacement.class)
    static class Balancing {}

    /** For applications whose threads block. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {

        @Bean
        @ConditionalOnMissingBean
        RegistryDiscoveryClient registryDiscoveryClient(DiscoveredInstances instances, ServiceNames services) {
            return new RegistryDiscoveryClient(instances, services);
        }
    }

    /** For applications with Reactor. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "reactor.core.publisher.Flux")
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {

        @Bean
        @ConditionalOnMissingBean
        RegistryReactiveDiscoveryClient registryReactiveDiscoveryClient(
                DiscoveredInstances instances, ServiceNames services) {
            return new RegistryReactiveDiscoveryClient(instances, services);
        }
    }
}
