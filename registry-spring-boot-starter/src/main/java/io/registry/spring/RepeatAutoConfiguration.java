package io.registry.spring;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Lets each client of Spring Cloud LoadBalancer repeat a call that could not connect. The beans that take the place of
 * Spring Cloud's have their names and conditions, and yield to the application's in the same way.
 */
@AutoConfiguration(
        after = DiscoveryAutoConfiguration.class,
        afterName = "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration",
        beforeName = {
            "org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration",
            "org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerClientAutoConfiguration"
        })
@ConditionalOnClass(LoadBalancerClientFactory.class)
@ConditionalOnBean({DiscoveredInstances.class, LoadBalancerClientFactory.class})
@EnableConfigurationProperties(BalancerProperties.class)
public class RepeatAutoConfiguration {

    /** For RestClient, RestTemplate, and the HTTP interface clients on them. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.web.client.RestClient")
    static class Blocking {

        @Bean
        @ConditionalOnMissingBean
        LoadBalancerClient blockingLoadBalancerClient(
                LoadBalancerClientFactory balancers, BalancerProperties settings) {
            return new RepeatingBalancerClient(balancers, settings);
        }
    }

    /** For WebClient, and the HTTP interface clients on it. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.web.reactive.function.client.WebClient")
    static class Reactive {

        private static final String RETRY = "spring.cloud.loadbalancer.retry.enabled";

        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnProperty(name = RETRY, havingValue = "false", matchIfMissing = true)
        ReactorLoadBalancerExchangeFilterFunction loadBalancerExchangeFilterFunction(
                LoadBalancerClientFactory balancers,
                ObjectProvider<LoadBalancerClientRequestTransformer> transformers,
                BalancerProperties settings) {
            return new RepeatingExchanges.Plain(
                    balancers, transformers.orderedStream().toList(), settings);
        }

        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnProperty(name = RETRY, havingValue = "true")
        RetryableLoadBalancerExchangeFilterFunction retryableLoadBalancerExchangeFilterFunction(
                ObjectProvider<LoadBalancerRetryPolicy.Factory> policies,
                LoadBalancerClientFactory balancers,
                ObjectProvider<LoadBalancerClientRequestTransformer> transformers,
                BalancerProperties settings) {
            // An application that excludes Spring Cloud's configuration for WebClient has no policies, and must start.
            return new RepeatingExchanges.Retryable(
                    service -> policies.getObject().apply(service),
                    balancers,
                    transformers.orderedStream().toList(),
                    settings);
        }
    }

    /** For OpenFeign. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "feign.Capability")
    static class Feign {

        @Bean
        RepeatingFeignCapability registryRepeatingFeignCapability(BalancerProperties settings) {
            return new RepeatingFeignCapability(settings);
        }
    }

    /** For the gateway on WebFlux. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter")
    static class Gateway {

        @Bean
        RepeatingGatewayFilter registryRepeatingGatewayFilter(BalancerProperties settings) {
            return new RepeatingGatewayFilter(settings);
        }
    }
}
