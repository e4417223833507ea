package io.registry.spring;

import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/**
 * Replaces Spring Cloud's default balancer with a {@link WeightedBalancer} and its {@link CallObserver}, in the context of
 * one called service. It leaves the context alone if the application has a balancer or a supplier of its own, or has
 * chosen {@code weighted}.
 *
 * <p>A conditional bean could not yield reliably, since the default configurations of such a context have no order.
 */
public final class BalancerReplacement implements BeanDefinitionRegistryPostProcessor {

    private static final String BALANCER = "reactorServiceInstanceLoadBalancer";
    private static final String WEIGHTED = "weightedServiceInstanceListSupplier";

    /** For Spring, whose ahead-of-time code names this class from another package. */
    public BalancerReplacement() {}

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry context) {
        String[] suppliers = BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                (ListableBeanFactory) context, ServiceInstanceListSupplier.class, true, false);
        if (isSprings(context, BALANCER)
                && Stream.of(suppliers).allMatch(name -> isSprings(context, name) && !name.equals(WEIGHTED))) {
            context.removeBeanDefinition(BALANCER);
            context.registerBeanDefinition(BALANCER, new RootBeanDefinition(WeightedBalancer.class));
            context.registerBeanDefinition("registryCallObserver", new RootBeanDefinition(CallObserver.class));
        }
    }

    private static boolean isSprings(BeanDefinitionRegistry context, String name) {
        String factory = context.containsBeanDefinition(name)
                ? context.getBeanDefinition(name).getFactoryBeanName()
                : null;
        String type = factory != null && context.containsBeanDefinition(factory)
                ? context.getBeanDefinition(factory).getBeanClassName()
                : null;
        return type != null && type.startsWith(LoadBalancerClientConfiguration.class.getName());
    }
}
